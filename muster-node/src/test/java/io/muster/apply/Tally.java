package io.muster.apply;

import io.muster.ApplyContext;
import io.muster.apply.entry.Fingerprint;
import io.muster.spi.CommandHandler;
import io.muster.spi.StateWriter;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A handler that counts each command, so that a lost or doubled one changes all later results. It supports snapshots,
 * and optionally freezing.
 */
final class Tally implements CommandHandler {
    private final boolean freezes;
    private TreeMap<String, Long> counts = new TreeMap<>();

    Tally(boolean freezes) {
        this.freezes = freezes;
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
        String text = new String(command, StandardCharsets.UTF_8);
        TreeMap<String, Long> next = freezes ? new TreeMap<>(counts) : counts;
        long count = next.merge(text, 1L, Long::sum);
        counts = next;
        String answer = text + "#" + count + " at " + context.time() + ", " + context.nextUuid();
        return answer.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public long digest() {
        return Fingerprint.of(counts.toString());
    }

    @Override
    public @Nullable String unsavable() {
        return null;
    }

    @Override
    public void save(OutputStream out) throws IOException {
        write(counts, out);
    }

    @Override
    public @Nullable StateWriter freeze() {
        Map<String, Long> now = counts;
        return freezes ? out -> write(now, out) : null;
    }

    private static void write(Map<String, Long> counts, OutputStream to) throws IOException {
        DataOutputStream out = new DataOutputStream(to);
        out.writeInt(counts.size());
        for (Map.Entry<String, Long> count : counts.entrySet()) {
            out.writeUTF(count.getKey());
            out.writeLong(count.getValue());
        }
    }

    @Override
    public void load(InputStream from) throws IOException {
        DataInputStream in = new DataInputStream(from);
        counts = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            counts.put(in.readUTF(), in.readLong());
        }
    }
}

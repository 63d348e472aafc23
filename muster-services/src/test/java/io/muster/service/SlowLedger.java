package io.muster.service;

import io.muster.ApplyContext;
import io.muster.WriteOptions;
import io.muster.spi.CommandHandler;
import io.muster.testing.sim.BlockingWrites;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A group that records texts. A command of one byte takes virtual time instead, so that 20 of them fill a second. */
public class SlowLedger implements CommandHandler {
    public static final String GROUP = "default";
    public static final WriteOptions OPTIONS = WriteOptions.of(Duration.ofSeconds(2));

    public final List<String> entries = new ArrayList<>();

    /** Starts slow writes, and does not wait for them. */
    public static void load(Services services, int writes) {
        for (int i = 0; i < writes; i++) {
            var _ = services.node().group(GROUP).submit(new byte[1], OPTIONS);
        }
    }

    /** Records a text, which must have several characters. */
    public static void book(Services services, String text) {
        services.node().group(GROUP).call(text.getBytes(StandardCharsets.UTF_8), OPTIONS);
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
        try {
            if (command.length > 1) {
                entries.add(new String(command, StandardCharsets.UTF_8));
            } else {
                BlockingWrites.sleep(Duration.ofMillis(50));
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        return new byte[0];
    }

    @Override
    public long digest() {
        return entries.hashCode();
    }

    @Override
    public String unsavable() {
        return null;
    }

    @Override
    public void save(OutputStream out) throws IOException {
        out.write(String.join("\n", entries).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void load(InputStream in) throws IOException {
        entries.clear();
        new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().forEach(entries::add);
    }
}

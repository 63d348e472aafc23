package io.muster.node.history;

import io.muster.apply.VoidDecision;
import io.muster.apply.entry.Envelope;
import io.muster.log.LogDevice;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.record.RecordFormat;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;

/**
 * A file of the history. Its name holds all components but the size, so a start reads no content.
 *
 * @param state whether it holds the content of the snapshot at {@code last}; otherwise it holds log records
 * @param millis the log time of a state, or of the first write among the records
 * @param tag the CRC32C of a state, or the build that ran when the records were kept
 * @param voids whether a record voids a write
 */
record RetainedFile(
        String prefix, boolean state, long first, long last, long millis, long tag, boolean voids, long bytes) {
    static final String DIRECTORY = "history";

    private static final Pattern NAME =
            Pattern.compile("(\\w+-\\w+)-(\\d{1,18})-(\\d{1,18})-(\\d{1,18})-([0-9a-f]{1,16})-([sev])\\.past");

    private static final Pattern TEMPORARY = Pattern.compile("[0-9a-f]+-[0-9a-f]+-(state|entries)\\.tmp");

    static boolean isOwn(String name) {
        return NAME.matcher(name).matches() || TEMPORARY.matcher(name).matches();
    }

    /** Returns the file with a name in {@link #DIRECTORY}, or null if the name is not of this form. */
    static @Nullable RetainedFile find(LogDevice device, String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            return null;
        }
        try (LogDevice.File file = device.open(DIRECTORY + "/" + name)) {
            return new RetainedFile(
                    parts.group(1),
                    parts.group(6).equals("s"),
                    Long.parseLong(parts.group(2)),
                    Long.parseLong(parts.group(3)),
                    Long.parseLong(parts.group(4)),
                    Long.parseUnsignedLong(parts.group(5), 16),
                    parts.group(6).equals("v"),
                    file.size());
        }
    }

    String path() {
        return String.format(
                Locale.ROOT,
                "%s/%s-%d-%d-%d-%x-%s.past",
                DIRECTORY,
                prefix,
                first,
                last,
                millis,
                tag,
                state ? "s" : voids ? "v" : "e");
    }

    /** Returns this file as it is after entries have been appended. */
    RetainedFile with(List<Entry> entries) {
        return new RetainedFile(
                prefix,
                false,
                first,
                entries.getLast().index(),
                millis == 0 ? firstMillis(entries) : millis,
                tag,
                voids || entries.stream().anyMatch(entry -> VoidDecision.of(entry) != null),
                bytes + entries.stream().mapToLong(RecordFormat::sizeOf).sum());
    }

    /** Returns the leader's time of an entry, or 0 if it has none. */
    static long millisOf(Entry entry) {
        return entry.kind() == EntryKind.COMMAND || entry.kind() == EntryKind.SESSION
                ? Envelope.millis(entry.payload())
                : 0;
    }

    static long firstMillis(List<Entry> entries) {
        return entries.stream()
                .mapToLong(RetainedFile::millisOf)
                .filter(each -> each > 0)
                .findFirst()
                .orElse(0);
    }

    List<Entry> readEntries(LogDevice device) {
        ByteBuffer records = ByteBuffer.allocate((int) Math.min(bytes, 2L * RecordFormat.PAYLOAD_MAX));
        try (LogDevice.File file = device.open(path())) {
            file.read(0, records);
        }
        records.flip();
        List<Entry> entries = new ArrayList<>();
        for (long index = first; index <= last; index++) {
            int length = RecordFormat.validLength(records);
            if (length == 0 || RecordFormat.index(records, records.position()) != index) {
                throw damaged();
            }
            entries.add(RecordFormat.entry(records, records.position()));
            records.position(records.position() + length);
        }
        return entries;
    }

    /** Opens a state after it has verified all of it, because a damaged length could exhaust the heap. */
    InputStream openState(LogDevice device) throws IOException {
        CRC32C sum = new CRC32C();
        try (InputStream in = new CheckedInputStream(open(device), sum)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        if (sum.getValue() != tag) {
            throw damaged();
        }
        return open(device);
    }

    private UncheckedIOException damaged() {
        return new UncheckedIOException(new IOException(path() + " is damaged"));
    }

    private InputStream open(LogDevice device) {
        LogDevice.File file = device.open(path());
        return new BufferedInputStream(new InputStream() {
            private long position;

            @Override
            public int read() {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] target, int offset, int length) {
                int count = file.read(position, ByteBuffer.wrap(target, offset, length));
                position += count;
                return count == 0 && length > 0 ? -1 : count;
            }

            @Override
            public void close() {
                file.close();
            }
        });
    }
}

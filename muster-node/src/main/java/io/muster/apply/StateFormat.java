package io.muster.apply;

import io.muster.apply.keys.OmittedKeys;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.spi.StateWriter;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot format of a group's state: named, versioned sections of plain MessagePack values.
 *
 * <pre>
 *  state    = section, ...
 *  section  = str name, int version, content
 *
 *  "release"  1  the {@link io.muster.release.ReleaseLedger}, int index of the last command; present once a
 *                switch has begun
 *  "voids"    1  the {@link OpenVoids}; present while a decision to void a write is open
 *  "secret"   1  int term, bin; present once the group has a {@link GroupSecret}
 *  "log"      1  str group, int applied index, int log time in ms, int fingerprint, int duplicates
 *  "sessions" 1  int least chosen at, int count, count times:
 *                  int id, int chosen at, int floor, int timeout in ms, int expires at, int results, each:
 *                    int sequence, answer
 *  "receipts" 1  present once an entry has pinned a key or asked for shrinking:
 *                int index of the last key that shrinking has visited, int count, count times:
 *                  the {@code ReceiptBlock.Header}, bool whether the receipts follow, and those in ascending
 *                  order, 4,096 in each bin
 *  "omitted"  1  the {@link OmittedKeys}; only in the base of a switch, whose "keys" are then the later ones
 *  "keys"     1  int count, count times, the oldest first:
 *                  nil if the key is pinned, str key, bin hash of the command, int expires at, answer
 *  "bulk"     1  nothing; present once a bulk write was applied
 *  "handler"  1  what the handler writes, as bin, bin, ... nil
 *
 *  answer   = int kind, int index, bin result
 * </pre>
 *
 * <p>The sections have this order, and those without a condition are required. A replica rejects anything unknown,
 * because skipping part of the state would make it diverge; any change of content needs a new version. Equal states
 * have equal bytes if the handler guarantees that.
 */
final class StateFormat {
    private static final int VERSION = 1;
    private static final int CHUNK = 64 << 10;

    private StateFormat() {}

    /** Reads the application's state from its section of a snapshot. */
    interface Loader {
        void load(InputStream in) throws IOException;
    }

    /** Writes the named sections of a snapshot to a stream. */
    static final class Writer {
        private final Packer out;

        Writer(OutputStream to) {
            out = new Packer(to);
        }

        void section(String name, Consumer<Packer> content) throws IOException {
            try {
                out.string(name);
                out.integer(VERSION);
                content.accept(out);
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }

        /** Writes the application's state as the last section of the snapshot, and flushes the stream. */
        void handler(StateWriter content) throws IOException {
            section("handler", _ -> {});
            OutputStream chunks = new BufferedOutputStream(new ChunksOut(out), CHUNK);
            try {
                content.write(chunks);
                chunks.flush();
                out.nil();
                out.flush();
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }
    }

    /** Reads the named sections of a snapshot from a stream. */
    static final class Reader {
        private final Unpacker in;
        private String section = "its beginning";
        private @Nullable String next;

        Reader(InputStream from) {
            in = new Unpacker(from);
        }

        /** Returns the number of bytes read so far. */
        long position() {
            return in.position();
        }

        void section(String name, Consumer<Unpacker> content) throws IOException {
            try {
                open(name);
                content.accept(in);
            } catch (UncheckedIOException e) {
                throw e.getCause();
            } catch (UnreadableStateException e) {
                throw e;
            } catch (RuntimeException e) {
                throw new UnreadableStateException("section " + section + ": " + e.getMessage(), e);
            }
        }

        /**
         * Passes the snapshot section called {@code name} to {@code content}. Returns true if the next section is
         * called {@code marker}, and then consumes that too. A marker is an empty section whose presence serves as a
         * flag.
         */
        boolean sectionThenMarker(String name, Consumer<Unpacker> content, String marker) throws IOException {
            section(name, content.andThen(rest -> next = rest.string()));
            boolean marked = marker.equals(next);
            if (marked) {
                section(marker, _ -> {});
            }
            return marked;
        }

        /** Passes the next section to {@code content} if it is called {@code name}, and otherwise consumes nothing. */
        void optionalSection(String name, Consumer<Unpacker> content) throws IOException {
            try {
                next = next == null ? in.string() : next;
            } catch (UncheckedIOException e) {
                throw e.getCause();
            } catch (RuntimeException e) {
                throw new UnreadableStateException("section " + section + ": " + e.getMessage(), e);
            }
            if (name.equals(next)) {
                section(name, content);
            }
        }

        private void open(String name) {
            String found = next == null ? in.string() : next;
            next = null;
            if (!found.equals(name)) {
                throw new UnreadableStateException(
                        "section " + found + " follows " + section + " instead of " + name
                                + "; written by a newer version? upgrade this node",
                        null);
            }
            section = name;
            long version = in.integer();
            if (version != VERSION) {
                throw new UnreadableStateException(
                        "section " + name + " has version " + version + ", this node reads " + VERSION
                                + "; upgrade this node",
                        null);
            }
        }

        /** Reads the application's state from the last section of the snapshot, and checks that no bytes remain. */
        void handler(Loader loader) throws IOException {
            section("handler", content -> {
                ChunksIn chunks = new ChunksIn(content);
                try {
                    loader.load(chunks);
                } catch (UncheckedIOException e) {
                    throw e;
                } catch (IOException e) {
                    // The handler threw this because bytes are missing; errors of the stream itself are unchecked.
                    throw new UnreadableStateException("section handler: " + e, e);
                }
                if (chunks.read() >= 0) {
                    throw new UnreadableStateException("section handler: the handler has left bytes unread", null);
                }
                content.finish();
            });
        }
    }

    /** Writes a byte stream as a sequence of MessagePack binary values. */
    private static final class ChunksOut extends OutputStream {
        private final Packer out;

        ChunksOut(Packer out) {
            this.out = out;
        }

        @Override
        public void write(int b) {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            Objects.checkFromIndexSize(offset, length, bytes.length);
            for (int at = 0; at < length; at += CHUNK) {
                out.binary(bytes, offset + at, Math.min(CHUNK, length - at));
            }
        }
    }

    /** Reads the byte stream that {@link ChunksOut} wrote. */
    private static final class ChunksIn extends InputStream {
        private final Unpacker in;
        private byte[] chunk = new byte[0];
        private int at;
        private boolean ended;

        ChunksIn(Unpacker in) {
            this.in = in;
        }

        @Override
        public int read() {
            return more() ? chunk[at++] & 0xff : -1;
        }

        @Override
        public int read(byte[] into, int offset, int length) {
            Objects.checkFromIndexSize(offset, length, into.length);
            if (length == 0) {
                return 0;
            }
            if (!more()) {
                return -1;
            }
            int count = Math.min(length, chunk.length - at);
            System.arraycopy(chunk, at, into, offset, count);
            at += count;
            return count;
        }

        private boolean more() {
            while (at == chunk.length && !ended) {
                ended = in.nil();
                if (!ended) {
                    chunk = in.binary();
                    at = 0;
                }
            }
            return at < chunk.length;
        }
    }
}

package io.muster.testing.release;

import io.muster.ApplyContext;
import io.muster.apply.handler.HandlerTraits;
import io.muster.release.ApplicationCode;
import io.muster.release.PortableQuery;
import io.muster.spi.StateWriter;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/** A state that lists every write with the build that applied it, so that a test can tell which history it is. */
final class Journal implements HandlerTraits.Provider, ApplicationCode {

    /** The padding of a journal that is saved in the background, and as a delta when it is idle. */
    static final int FROZEN_PADDING = 70_001;

    record Line(long write, Build build, long hash) {}

    /** The length of the history and its last hash, which a write or a read returns. */
    record Position(int length, long hash) {
        byte[] encode() {
            return ByteBuffer.allocate(12).putInt(length).putLong(hash).array();
        }

        static Position decode(byte[] bytes) {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            return new Position(in.getInt(), in.getLong());
        }
    }

    private final Build build;
    private final int padding;
    /** The bytes that each result has beyond its position. */
    int resultPadding;

    private LongPredicate overflows = write -> false;
    private LongPredicate undecodable = write -> false;
    private final List<Line> lines = new ArrayList<>();

    /** Creates an empty journal whose snapshots have {@code padding} more bytes than they need. */
    Journal(Build build, int padding) {
        this.build = build;
        this.padding = padding;
    }

    /** Makes the writes that a predicate accepts throw an error after they have changed the state. */
    Journal overflowing(LongPredicate writes) {
        overflows = writes;
        return this;
    }

    void failingToDecode(LongPredicate writes) {
        undecodable = writes;
    }

    static byte[] command(long write) {
        return ByteBuffer.allocate(8).putLong(write).array();
    }

    List<Line> lines() {
        return List.copyOf(lines);
    }

    Position position() {
        return new Position(lines.size(), lines.isEmpty() ? 0 : lines.getLast().hash);
    }

    PortableQuery<Position> portableRead() {
        return new PortableQuery<>() {
            @Override
            public Position get() {
                return position();
            }

            @Override
            public byte[] encode() {
                return new byte[] {1};
            }

            @Override
            public Position decode(byte[] result) {
                return Position.decode(result);
            }
        };
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
        long write = ByteBuffer.wrap(command).getLong();
        if (!build.knows(write)) {
            throw new IllegalStateException(build + " was given write " + write);
        }
        lines.add(new Line(write, build, build.next(position().hash, write)));
        if (overflows.test(write)) {
            throw new StackOverflowError();
        }
        return Arrays.copyOf(position().encode(), 12 + resultPadding);
    }

    @Override
    public String describe(byte[] command) {
        return "append";
    }

    @Override
    public long digest() {
        return position().hash;
    }

    @Override
    public String unsavable() {
        return null;
    }

    @Override
    public void save(OutputStream to) throws IOException {
        DataOutputStream out = new DataOutputStream(to);
        out.writeInt(lines.size());
        for (Line line : lines) {
            out.writeLong(line.write);
            out.writeUTF(line.build.name());
            out.writeLong(line.hash);
        }
        out.write(new byte[padding]);
    }

    @Override
    public StateWriter freeze() {
        if (padding != FROZEN_PADDING) {
            return null;
        }
        Journal copy = new Journal(build, padding);
        copy.lines.addAll(lines);
        return copy::save;
    }

    @Override
    public void load(InputStream from) throws IOException {
        DataInputStream in = new DataInputStream(from);
        lines.clear();
        for (int left = in.readInt(); left > 0; left--) {
            lines.add(new Line(in.readLong(), Build.valueOf(in.readUTF()), in.readLong()));
        }
        in.readFully(new byte[padding]);
    }

    @Override
    public HandlerTraits traits() {
        return HandlerTraits.NONE.with(this, null);
    }

    @Override
    public long fingerprint() {
        return build.name().hashCode();
    }

    @Override
    public SortedMap<String, Long> files() {
        return new TreeMap<>(Map.of("Journal.class", 1L, "rules.txt", fingerprint()));
    }

    @Override
    public String version() {
        return build.name();
    }

    @Override
    public String unknownPart(byte[] command) {
        if (undecodable.test(ByteBuffer.wrap(command).getLong())) {
            throw new IllegalArgumentException("no such currency");
        }
        return build.knows(ByteBuffer.wrap(command).getLong()) ? null : "the new write";
    }

    @Override
    public List<String> adopt(Load load, ApplyContext context) throws IOException {
        load.run();
        if (build == Build.BROKEN) {
            lines.clear();
            throw new IllegalStateException("the migration fails");
        }
        return build == Build.LOSSY && lines.size() > 1 ? List.of("Line.note") : List.of();
    }

    @Override
    public byte[] query(byte[] read) {
        return position().encode();
    }

    @Override
    public void passed(long index, boolean notifies) {}
}

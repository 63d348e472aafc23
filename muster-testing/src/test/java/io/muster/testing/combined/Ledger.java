package io.muster.testing.combined;

import io.muster.ApplyContext;
import io.muster.apply.handler.HandlerTraits;
import io.muster.codec.Codecs;
import io.muster.codec.CommandSchema;
import io.muster.codec.LargeCapture;
import io.muster.codec.StoredTypes;
import io.muster.codec.TypeCodec;
import io.muster.codec.state.Precopy;
import io.muster.release.ApplicationBuild;
import io.muster.release.ApplicationCode;
import io.muster.release.CodeOutline;
import io.muster.release.PortableQuery;
import io.muster.spi.StateWriter;
import io.muster.testing.combined.Moments.Moment;
import io.muster.testing.combined.WriteFaults.Effect;
import io.muster.testing.sim.BlockingWrites;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The application in one process. A command is the number of a write, and the state is a {@link Position}. It offers
 * the node the same interfaces as the state machine of replicated beans.
 */
final class Ledger implements HandlerTraits.Provider, ApplicationCode {
    /** The writes from this number on exist only in {@link Build#C}. */
    static final long FIRST_NEW_WRITE = 1_000_000;

    private static final long MAGIC = 0x4c65646765725374L;
    private static final int HEADER_BYTES = Long.BYTES + Position.BYTES + 2;
    private static final TypeCodec<Long> COMMANDS = new Codecs().of(Long.class, "write");
    private static final TypeCodec<Zone> ZONES = new Codecs().of(Zone.class, "zone");
    private static final byte[] UNKNOWN_ZONE =
            new Codecs().<ZoneName>of(ZoneName.class, "zone").encode(new ZoneName("No/Such"));

    record ZoneName(String id) {}

    record Zone(String id) {
        Zone {
            id = ZoneId.of(id).getId();
        }
    }

    private HandlerTraits traits;
    private final CombinedRun run;
    private final String node;
    private final Build build;
    private Position position = Position.START;
    private boolean copiedInDispute;
    private boolean adopting;
    private boolean blocked;
    // Whether this is the copy of a rewind, which suffers no faults and is no replica for the oracles.
    private boolean rewound;
    // The precopy that is being saved against or loaded onto, and the one that this process holds; 0 for none.
    private long against;
    private long copied;

    Ledger(CombinedRun run, String node, Build build) {
        this.run = run;
        this.node = node;
        this.build = build;
    }

    Ledger copyForRewind() {
        Ledger copy = new Ledger(run, node, build);
        copy.rewound = true;
        return copy;
    }

    static byte[] command(long write) {
        return COMMANDS.encode(write);
    }

    static boolean isNew(long write) {
        return write >= FIRST_NEW_WRITE;
    }

    /** Finds the saved state in a backup. There is none if the group has no snapshot. */
    static Optional<Position> stateIn(byte[] backup) {
        ByteBuffer bytes = ByteBuffer.wrap(backup);
        for (int at = 0; at + HEADER_BYTES <= backup.length; at++) {
            if (bytes.getLong(at) == MAGIC) {
                return Optional.of(Position.decode(Arrays.copyOfRange(backup, at + Long.BYTES, at + HEADER_BYTES)));
            }
        }
        return Optional.empty();
    }

    String node() {
        return node;
    }

    Build build() {
        return build;
    }

    Position position() {
        return position;
    }

    boolean isRunning() {
        return run.cluster.isUp(node) && equals(run.cluster.ledger(node));
    }

    /** Returns whether a write is waiting, and holds the lock of the state. */
    boolean isBlocked() {
        return blocked;
    }

    void drift(int number) {
        position = new Position(position.length(), position.hash(), number);
    }

    PortableQuery<Position> portableRead() {
        return new PortableQuery<>() {
            @Override
            public Position get() {
                return position;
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
        long write = COMMANDS.decode(command);
        if (rewound) {
            position = run.history.next(position, write, build);
            return position.encode();
        }
        if (isNew(write) && build != Build.C) {
            run.timeline.fail("a build runs a write that it lacks", node + " was given write " + write);
        }
        Effect effect = run.writeFaults.effect(write, this, context.index());
        if (effect == Effect.UNREADABLE) {
            failToDecode();
        }
        run.drifts.onHeld(this, copiedInDispute);
        position = run.history.next(position, write, build);
        context.publish(position);
        if (effect == Effect.ERROR) {
            throw new StackOverflowError();
        }
        if (LoadPeaks.isSlow(write) && !run.cluster.isStopping(node)) {
            var _ = block(Effect.NEAR_LIMIT_IGNORING_INTERRUPTS, LoadPeaks.WRITE_MILLIS);
        }
        if (effect == null || block(effect, run.writeFaults.millisOf(write, node))) {
            run.writeFaults.onReturned(write, this, context.index());
        } else {
            // The node must discard what an interrupted write has done, so no call stands for this step.
            position = run.history.next(position, History.INTERRUPTED, build);
        }
        return position.encode();
    }

    /** Throws what the codec throws for a time zone that this JDK lacks. */
    private static void failToDecode() {
        throw new IllegalStateException("this JDK knows " + ZONES.decode(UNKNOWN_ZONE));
    }

    /** Waits as the effect demands, and returns false if an interrupt has ended the wait. */
    private boolean block(Effect effect, long millis) {
        blocked = true;
        try {
            for (long end = run.agenda.now() + millis; run.agenda.now() < end; ) {
                try {
                    BlockingWrites.sleep(Duration.ofMillis(end - run.agenda.now()));
                } catch (InterruptedException e) {
                    run.timeline.note(node, "app: the write is interrupted");
                    if (effect != Effect.ENDLESS_IGNORING_INTERRUPTS
                            && effect != Effect.NEAR_LIMIT_IGNORING_INTERRUPTS) {
                        return false;
                    }
                    run.coverage.count("ignored interrupts");
                }
            }
            return true;
        } finally {
            blocked = false;
        }
    }

    @Override
    public String unknownPart(byte[] command) {
        long write = COMMANDS.decode(command);
        if (!rewound && run.writeFaults.isUnreadable(write, this)) {
            failToDecode();
        }
        return isNew(write) && build != Build.C ? "the new write" : null;
    }

    @Override
    public StateWriter freeze() {
        if (run.setup.large) {
            if (!LargeCapture.report("Ledger.position")) {
                run.coverage.observe(Mechanism.LARGE_SNAPSHOT);
                run.cluster.slowApplier(node);
            }
            return null;
        }
        byte[] saved = encode();
        return out -> out.write(saved);
    }

    @Override
    public void save(OutputStream out) throws IOException {
        out.write(encode());
    }

    private byte[] encode() {
        return ByteBuffer.allocate(HEADER_BYTES + Long.BYTES + (against == 0 ? run.setup.padding : 0))
                .putLong(MAGIC)
                .put(position.encode())
                .put((byte) Setup.indexOf(node))
                .put((byte) (copiedInDispute || run.drifts.isDisputed(this) ? 1 : 0))
                .putLong(against)
                .array();
    }

    /** The padding stands for the large maps. */
    @Override
    public Precopy precopy() {
        long id = ++run.precopies;
        return run.setup.padding == 0
                ? null
                : new Precopy() {
                    @Override
                    public void write(OutputStream out) throws IOException {
                        out.write(ByteBuffer.allocate(Long.BYTES + run.setup.padding)
                                .putLong(id)
                                .array());
                    }

                    @Override
                    public void saveChanges(Precopy.Action save) throws IOException {
                        against = id;
                        try {
                            save.run();
                        } finally {
                            against = 0;
                        }
                        if (!adopting && !run.cluster.wasStandby(node)) {
                            run.moments.reach(Moment.CHANGES, node);
                        }
                    }

                    @Override
                    public void close() {}
                };
    }

    @Override
    public Precopy.Loaded loadPrecopy(InputStream from) throws IOException {
        DataInputStream in = new DataInputStream(from);
        copied = in.readLong();
        in.readFully(new byte[run.setup.padding]);
        if (!rewound) {
            run.coverage.observe(Mechanism.PREPARATION);
            run.moments.reach(Moment.COPY, node);
        }
        return load -> {
            against = copied;
            try {
                load.run();
            } finally {
                against = 0;
            }
        };
    }

    private void readPadding(DataInputStream in) throws IOException {
        long needed = in.readLong();
        copied = 0;
        if (needed == 0) {
            in.readFully(new byte[run.setup.padding]);
        } else if (needed == against) {
            run.coverage.count("loaded changes");
            run.moments.reach(Moment.CHANGES, node);
        } else if (build != Build.BROKEN) {
            run.timeline.fail(
                    "changes are loaded without their precopy", node + " holds " + against + ", not " + needed);
        }
    }

    @Override
    public void load(InputStream from) throws IOException {
        DataInputStream in = new DataInputStream(from);
        in.readLong();
        position = Position.decode(in.readNBytes(Position.BYTES));
        if (rewound) {
            in.transferTo(OutputStream.nullOutputStream());
            return;
        }
        int origin = in.readByte();
        copiedInDispute = in.readBoolean() && run.drifts.isRemembered(position.drift());
        readPadding(in);
        if (run.setup.isClient(node)) {
            return;
        }
        boolean standby = adopting || run.cluster.wasStandby(node);
        if (adopting || !standby) {
            run.timeline.note(node, "app: " + (adopting ? "adopts " : "loads ") + position + " of n" + (origin + 1));
        }
        if (origin != Setup.indexOf(node)) {
            run.moments.reach(Moment.FETCH, node);
        }
        // A standby loads copies for its trial and its reads. Only a write shows that it has kept one.
        if (!standby && !copiedInDispute) {
            run.drifts.onHeld(this, false);
        }
    }

    @Override
    public List<String> adopt(Load load, ApplyContext context) throws IOException {
        adopting = true;
        try {
            load.run();
        } finally {
            adopting = false;
        }
        if (build == Build.BROKEN && context != null) {
            position = Position.START;
            throw new IllegalStateException("the migration fails");
        }
        return build == Build.LOSSY ? List.of("Ledger.notes") : List.of();
    }

    @Override
    public String describe(byte[] command) {
        // A group refuses all calls of a method that has stopped it repeatedly.
        return WriteFaults.isRisky(COMMANDS.decode(command)) ? "Ledger.risk" : "Ledger.add";
    }

    @Override
    public String lastCommand() {
        return "Ledger.add";
    }

    @Override
    public String unsavable() {
        return null;
    }

    @Override
    public long digest() {
        return (position.hash() + position.drift()) | 1L << 62;
    }

    @Override
    public long comparedDigest() {
        if (run.setup.digestMillis > 0 && !run.cluster.isStopping(node)) {
            run.coverage.count("slow digests");
            var _ = block(Effect.SLOW, run.setup.digestMillis);
        }
        return digest();
    }

    @Override
    public long release() {
        return build.number();
    }

    @Override
    public long fingerprint() {
        return build.number();
    }

    @Override
    public HandlerTraits traits() {
        if (traits == null) {
            traits = HandlerTraits.NONE.with(
                    this, new ApplicationBuild(build::number, CommandSchema.of(COMMANDS), this::outline, command -> {
                        if (!rewound && run.writeFaults.isUnreadable(COMMANDS.decode(command), this)) {
                            failToDecode();
                        }
                    }));
        }
        return traits;
    }

    private CodeOutline outline() {
        StoredTypes none = StoredTypes.of(new TreeMap<>());
        return new CodeOutline(
                none,
                none,
                none,
                new TreeMap<>(Map.of("", new CodeOutline.Operation(true, "", 0, build.writes(), List.of(), List.of()))),
                new TreeSet<>());
    }

    @Override
    public byte[] query(byte[] read) {
        return position.encode();
    }

    @Override
    public void passed(long index, boolean notifies) {}
}

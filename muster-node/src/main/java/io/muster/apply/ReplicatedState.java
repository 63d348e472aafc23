package io.muster.apply;

import io.muster.ApplyContext;
import io.muster.ApplyHaltedException;
import io.muster.CommandId;
import io.muster.CommandRejectedException;
import io.muster.apply.entry.Applied;
import io.muster.apply.entry.ApplyLimits;
import io.muster.apply.entry.Envelope;
import io.muster.apply.entry.Fingerprint;
import io.muster.apply.entry.Stored;
import io.muster.apply.handler.HandlerTraits;
import io.muster.apply.keys.IdempotencyKeys;
import io.muster.apply.keys.OmittedKeys;
import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.Packer;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.Invariant;
import io.muster.release.LocalRelease;
import io.muster.release.Switch;
import io.muster.scope.ReplayScope;
import io.muster.spi.CommandHandler;
import io.muster.spi.StateWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of one group on one replica: the handler's state and the deduplication tables. It changes only through
 * {@link #apply}, one committed entry at a time.
 *
 * <p>Each command is checked in this order. If its session is unknown or has evicted the sequence number, it is
 * rejected. If its id has a stored result, that is returned. If its idempotency key has a stored result, that is
 * returned and also stored under the id. Otherwise it is applied. Every final result is stored under the id before it
 * is returned, so a retry never gets a different one.
 *
 * <p>Confined to its caller. After a failure, an instance rejects all calls.
 */
public final class ReplicatedState {
    /**
     * The separator in an internal group name such as {@code orders#7}. The number distinguishes the group from deleted
     * groups that had the same name.
     */
    public static final char SUFFIX = '#';

    private static final byte[] NO_HASH = new byte[0];
    private static final byte[] NO_RESULT = new byte[0];

    private final String group;
    private final String name;
    private final long groupSeed;
    private final CommandHandler handler;
    private final ApplyLimits limits;
    private final ReleaseTracker releases;
    private final OpenVoids voids = new OpenVoids();
    private LongFunction<@Nullable VoidDecision> decisions = _ -> null;
    private final CommandRunner runner;
    Sessions sessions;
    volatile IdempotencyKeys keys;

    private volatile GroupSecret secret = GroupSecret.NONE;
    private long applied;
    private volatile long logMillis;
    private long fingerprint;
    private long duplicates;
    private long resultHash;
    private boolean ran;
    private boolean appliedBulk;
    private volatile boolean keepsEvents;
    private List<Object> notices = List.of();
    private @Nullable String halted;
    // The next entry's command, if a check has decoded it.
    private Envelope.@Nullable Command checked;

    /**
     * Creates the empty state of a group, with the default limits on stored sessions, results and idempotency keys.
     *
     * @param group the group name. A name that a deleted group may have used must be followed by {@link #SUFFIX} and a
     *     number. The new group then generates different UUIDs and rejects the deleted group's snapshots
     */
    public ReplicatedState(String group, CommandHandler handler) {
        this(group, handler, ApplyLimits.DEFAULT);
    }

    /** Creates an empty state with the given deduplication limits, which must be the same on all replicas. */
    public ReplicatedState(String group, CommandHandler handler, ApplyLimits limits) {
        this(group, handler, limits, null);
    }

    /** Creates an empty state of a node that runs the release {@code local}, or that takes no part in releases. */
    public ReplicatedState(String group, CommandHandler handler, ApplyLimits limits, @Nullable LocalRelease local) {
        this.limits = limits;
        this.releases = new ReleaseTracker(this, local);
        this.group = group;
        this.name = group.substring(0, group.indexOf(SUFFIX) < 0 ? group.length() : group.indexOf(SUFFIX));
        this.groupSeed = Fingerprint.of(group);
        this.handler = handler;
        this.runner = new CommandRunner(handler);

        this.sessions = new Sessions(limits);
        this.keys = new IdempotencyKeys(limits, handler);
        this.fingerprint = groupSeed;
    }

    /**
     * Restores this new state from a snapshot. If the snapshot is of another release, the result is on standby.
     */
    public ReplicatedState load(InputStream in) throws IOException {
        StateFormat.Reader reader = new StateFormat.Reader(in);
        loadHead(reader);
        releases.loadRest(reader, applied);
        return this;
    }

    void loadHead(StateFormat.Reader reader) throws IOException {
        reader.optionalSection("release", releases::read);
        reader.optionalSection("voids", voids::read);
        reader.optionalSection("secret", in -> secret = GroupSecret.read(in));
        reader.optionalSection("events", _ -> keepsEvents = true);
        reader.section("log", log -> {
            String found = log.string();
            if (!found.equals(group)) {
                throw new IllegalStateException("the state belongs to group " + found + ", not to " + group);
            }
            applied = log.integer();
            logMillis = log.integer();
            fingerprint = log.integer();
            duplicates = log.integer();
        });
    }

    void loadRest(StateFormat.Reader reader) throws IOException {
        loadSessions(reader);
        loadKeys(reader, 0);
        loadHandler(reader);
    }

    void loadSessions(StateFormat.Reader reader) throws IOException {
        reader.section("sessions", sessions::read);
    }

    void loadKeys(StateFormat.Reader reader, long cut) throws IOException {
        reader.optionalSection("receipts", in -> keys.readReceipts(in, cut));
        reader.optionalSection("omitted", keys::readOmitted);
        appliedBulk = reader.sectionThenMarker("keys", in -> keys.read(in, cut), "bulk");
    }

    /** Returns a sibling with all of a snapshot except the application's state and the keys up to {@code cut}. */
    ReplicatedState tablesOf(StateFormat.Reader reader, long cut) throws IOException {
        ReplicatedState tables = sibling();
        tables.loadHead(reader);
        tables.loadSessions(reader);
        tables.loadKeys(reader, cut);
        return tables;
    }

    /** Frees the idempotency keys before others are loaded, so that the heap never holds both tables. */
    public void dropKeys() {
        keys = new IdempotencyKeys(limits, handler);
    }

    void loadHandler(StateFormat.Reader reader) throws IOException {
        // Constructors must get the same values on each replica. A switch has already set a scope of its own.
        ReplayScope outer = ReplayScope.current();
        ReplayScope.swap(outer == null ? migrationContext(applied, 0, 0) : outer);
        try {
            reader.handler(handler::load);
        } finally {
            ReplayScope.swap(outer);
        }
    }

    /** Returns an empty state that shares this state's handler. */
    public ReplicatedState sibling() {
        return new ReplicatedState(group, handler, limits, releases.localOrNull());
    }

    /** Returns the context of a migration at an index. It depends on nothing that differs between nodes. */
    public ApplyContext migrationContext(long index, long millis) {
        return migrationContext(index, millis, 0);
    }

    EntryContext migrationContext(long index, long millis, long salt) {
        return new EntryContext(
                        index, 0, name, groupSeed, Math.max(logMillis, millis), new CommandId(1, Math.max(1, index)))
                .keyedBy(secret, salt);
    }

    /** Continues with the deduplication tables of the base of a switch, whose application state the handler holds. */
    void continueFrom(ReplicatedState base, Switch ended, EntryId recovery) {
        voids.clear();
        sessions = base.sessions;
        keys = base.keys;
        secret = base.secret;
        logMillis = base.logMillis;
        duplicates = base.duplicates;
        appliedBulk = base.appliedBulk;
        keepsEvents = base.keepsEvents;
        fingerprint = Digests.then(base.fingerprint, ended.seal());
        resumeAfter(Math.min(base.applied, ended.seal()), recovery);
        advance(ended.millis());
    }

    /** Postpones the expiry of idempotency keys for a forced recovery whose entry was skipped after {@code index}. */
    void resumeAfter(long index, EntryId recovery) {
        if (recovery.index() > index) {
            postponeExpiry(recovery.term());
        }
    }

    /** Sets the function that returns the committed void decision whose first write is at an index, or null. */
    public ReplicatedState decidedBy(LongFunction<@Nullable VoidDecision> known) {
        decisions = known;
        return this;
    }

    /** Makes this state reject all calls, because its last entries must not take effect. */
    public void halt(String reason) {
        halted = reason;
    }

    /** Returns what this state knows about releases. */
    public ReleaseTracker releases() {
        return releases;
    }

    /**
     * Returns the reason why this state cannot be saved, or null if it can. Without snapshots, the log is never
     * compacted.
     */
    public @Nullable String unsavable() {
        return handler.unsavable();
    }

    /**
     * Writes a snapshot of the group's state to a stream. No entry may be applied during this call; {@link #freeze}
     * avoids that pause. Equal states give equal bytes if the application's state is saved deterministically. A failure
     * leaves the state unchanged.
     *
     * @param out the destination, which is not closed
     * @throws IOException if writing to the stream fails
     * @throws RuntimeException if the application's state cannot be encoded
     */
    public void save(OutputStream out) throws IOException {
        saveBase(out, 0);
    }

    /** Like {@link #save}, but omits the idempotency keys up to the index {@code cut}. */
    public void saveBase(OutputStream out, long cut) throws IOException {
        writer(handler::save, keys.after(cut)).write(out);
    }

    /** Copies a snapshot of any release, and omits the idempotency keys up to the index {@code cut}. */
    public void copyAsBase(InputStream snapshot, OutputStream out, long cut) throws IOException {
        StateFormat.Reader reader = new StateFormat.Reader(snapshot);
        ReplicatedState tables = tablesOf(reader, cut);
        tables.writer(to -> reader.handler(in -> in.transferTo(to)), tables.keys)
                .write(out);
    }

    /**
     * Captures the group's current state, so that another thread can write it to a snapshot while further entries are
     * applied. The cost of this call grows with the number of stored sessions, results and idempotency keys, but not
     * with the application's state.
     *
     * @return a writer of the captured state, or null if the application's state cannot be captured
     */
    public @Nullable StateWriter freeze() {
        StateWriter frozen = handler.freeze();
        return frozen == null ? null : writer(frozen, keys);
    }

    private StateWriter writer(StateWriter ofHandler, IdempotencyKeys table) {
        if (halted != null) {
            throw new IllegalStateException("cannot save the state, halted after " + applied + ": " + halted);
        }
        Consumer<Packer> release = releases.freeze();
        Consumer<Packer> openVoids = voids.freeze();
        long[] log = {releases.snapshotIndex(applied), logMillis, fingerprint, duplicates};
        Consumer<Packer> frozenSessions = sessions.freeze();
        Consumer<Packer> frozenKeys = table.freeze();
        Consumer<Packer> receipts = table.freezeReceipts();
        OmittedKeys omitted = table.omitted();
        boolean bulk = appliedBulk;
        boolean events = keepsEvents;
        GroupSecret frozenSecret = secret;
        return to -> {
            StateFormat.Writer out = new StateFormat.Writer(to);
            if (release != null) {
                out.section("release", release);
            }
            if (openVoids != null) {
                out.section("voids", openVoids);
            }
            frozenSecret.write(out);
            if (events) {
                out.section("events", _ -> {});
            }
            out.section("log", section -> {
                section.string(group);
                for (long number : log) {
                    section.integer(number);
                }
            });
            out.section("sessions", frozenSessions);
            if (receipts != null) {
                out.section("receipts", receipts);
            }
            if (omitted != null) {
                out.section("omitted", omitted::write);
            }
            out.section("keys", frozenKeys);
            if (bulk) {
                out.section("bulk", _ -> {});
            }
            out.handler(ofHandler);
        };
    }

    /** Returns why this replica cannot decode the next entry, or null if it can or need not. Changes no state. */
    public @Nullable WriteFailedException check(Entry entry) {
        if (entry.kind() != EntryKind.COMMAND
                || !releases.runsActiveRelease()
                || releases.ledger().pending() != null
                || decisions.apply(entry.index()) != null
                || voids.reason(entry) != null) {
            return null;
        }
        checked = Envelope.decodeCommand(entry.payload());
        if (!sessions.awaits(checked.id())) {
            return null;
        }
        return runner.check(
                entry,
                checked,
                releases.ledger().active() == 0 ? null : releases.local().code(),
                logMillis);
    }

    /**
     * Applies the next committed entry.
     *
     * @param entry the entry at index {@code applied() + 1}
     * @throws io.muster.raft.InvariantViolation if the index does not follow
     * @throws ApplyHaltedException if the entry cannot be applied on this replica; its cause says why
     */
    public Applied apply(Entry entry) {
        if (halted != null) {
            throw new ApplyHaltedException(applied + 1, "already halted: " + halted, null);
        }
        Invariant.check(
                entry.index() == applied + 1,
                "S5",
                () -> "entry " + entry.index() + " given to group " + group + " that has applied " + applied);
        ran = false;
        notices = List.of();
        Applied outcome;
        try {
            voids.requireSkipped(entry, releases);
            Applied skipped = releases.intercept(entry);
            if (skipped != null) {
                applied = entry.index();
                return skipped;
            }
            voids.advance(entry, decisions.apply(entry.index()));
            outcome = switch (entry.kind()) {
                case COMMAND -> applyCommand(entry);
                case SESSION -> Envelope.isVoid(entry.payload()) ? Applied.unseen(entry) : applySession(entry);
                case NOOP, CONFIG -> applyInternal(entry);
            };
        } catch (Throwable e) {
            // An Error, such as a lack of memory, is local to this replica. It is not a result, and no later entry may
            // run.
            halted = e.toString();
            ApplyHaltedException failure = runner.failure(entry, e);
            throw failure;
        }
        applied = entry.index();
        fold(entry, outcome);
        return outcome;
    }

    /**
     * Applies a NOOP or CONFIG entry, neither of which runs a command.
     *
     * <p>A forced recovery, which restarts a cluster that has lost its majority, writes one such entry in a term of its
     * own. That entry postpones the expiry of all idempotency keys by the downtime, because clients will retry their
     * interrupted work with the same keys.
     */
    private Applied applyInternal(Entry entry) {
        postponeExpiry(entry.term());
        return Applied.of(entry.index(), entry.term(), Applied.Kind.NOTHING);
    }

    private void postponeExpiry(long term) {
        long recovery = ApplyContext.recoveryOf(term);
        long lead = HandlerTraits.of(handler).service().clockLead();
        long skipped = recovery * 1000 + lead - logMillis;
        if (recovery > ApplyContext.recoveryOf(term - 1) && skipped > 0) {
            keys.extend(skipped);
            // Tokens and ids derive from log time, which must therefore pass that of the lost entries.
            advance(lead > 0 ? logMillis + skipped : 0);
        }
    }

    private Applied applySession(Entry entry) {
        Applied.Kind outcome = Applied.Kind.SESSION_OPENED;
        if (Envelope.isErasure(entry.payload())) {
            sessions.eraseResults(Envelope.erasedUpTo(entry.payload()));
            advance(Envelope.millis(entry.payload()));
        } else if (Envelope.isShrinking(entry.payload())) {
            Envelope.Shrinking request = Envelope.decodeShrinking(entry.payload());
            advance(Envelope.millis(entry.payload()));
            keys.shrink(request.weight(), request.windowMillis(), entry.index(), logMillis);
            outcome = Applied.Kind.NOTHING;
        } else {
            Envelope.Open open = Envelope.decodeSession(entry.payload());
            advance(open.millis());
            outcome = sessions.open(open, entry.index(), logMillis) ? outcome : Applied.Kind.SESSION_UNKNOWN;
        }
        sessions.sweep(logMillis);
        keys.sweep(logMillis);
        return Applied.of(entry.index(), entry.term(), outcome);
    }

    private Applied applyCommand(Entry entry) {
        Envelope.Command command = checked == null ? Envelope.decodeCommand(entry.payload()) : checked;
        checked = null;
        if (command.millis() < logMillis && Envelope.setsTime(entry.payload())) {
            keys.extend(command.millis() - logMillis);
            logMillis = command.millis();
        }
        advance(command.millis());
        appliedBulk |= command.bulk();
        if (!keepsEvents && Envelope.keepsEvents(entry.payload())) {
            keepsEvents = true;
        }
        secret = command.secret() == null ? secret : new GroupSecret(entry.term(), command.secret());
        Sessions.Session session = sessions.active(command.id().session(), logMillis);
        sessions.sweep(logMillis);
        keys.sweep(logMillis);
        if (session == null) {
            return Applied.of(entry.index(), entry.term(), Applied.Kind.SESSION_UNKNOWN);
        }
        long sequence = command.id().sequence();
        sessions.acknowledge(session, command.ackBelow());
        Stored kept = session.find(sequence);
        if (kept != null) {
            return duplicate(entry, kept);
        }
        if (session.forgot(sequence)) {
            return Applied.of(entry.index(), entry.term(), Applied.Kind.STALE);
        }
        // From here on it is certain that this command was never applied under its id.
        Envelope.Key key = command.key();
        byte[] hash =
                key == null ? NO_HASH : keys.hash(command.bulk() ? command.bytes() : handler.identity(command.bytes()));
        Stored byKey = key == null ? null : keys.answer(key.value(), hash, entry.index(), logMillis);
        if (byKey != null) {
            sessions.keep(session, sequence, byKey);
            return duplicate(entry, byKey);
        }
        String voided = voids.reason(entry);
        if (voided != null) {
            // The idempotency key stays free, so that the request can be made again once its cause is fixed.
            Stored failed = new Stored(Applied.Kind.REJECTED, entry.index(), voided.getBytes(StandardCharsets.UTF_8));
            sessions.keep(session, sequence, failed);
            return Applied.of(entry.index(), entry.term(), failed);
        }
        String unknown = releases.unknownPart(command, runner);
        if (unknown != null) {
            // Nothing is stored, so the call can be repeated under its id or key once another release is active.
            byte[] text = unknown.getBytes(StandardCharsets.UTF_8);
            return Applied.of(entry.index(), entry.term(), new Stored(Applied.Kind.UNSUPPORTED, entry.index(), text));
        }
        Stored result = run(entry, command);
        runner.end();

        ran = result.kind() == Applied.Kind.RESULT;
        sessions.keep(session, sequence, result);
        if (key != null) {
            keep(entry, key, hash, result, command.grows());
        }
        return Applied.of(entry.index(), entry.term(), result);
    }

    private void keep(Entry entry, Envelope.Key key, byte[] hash, Stored result, boolean grows) {
        keys.keep(key, hash, result, logMillis, grows, Envelope.isPinned(entry.payload()));
        if (Envelope.shrinks(entry.payload())) {
            keys.shrink(2 * IdempotencyKeys.weight(key.value(), result), key.windowMillis(), entry.index(), logMillis);
        }
    }

    private Applied duplicate(Entry entry, Stored kept) {
        duplicates += kept.kind() == Applied.Kind.RESULT ? 1 : 0;
        return Applied.duplicate(entry.index(), entry.term(), kept);
    }

    private Stored run(Entry entry, Envelope.Command command) {
        EntryContext context = new EntryContext(entry.index(), entry.term(), name, groupSeed, logMillis, command.id())
                .keyedBy(secret, command.id().session())
                .keepingEvents(Envelope.keepsEvents(entry.payload()));
        try {
            byte[] result = runner.run(command, context);
            notices = keys.release(context.notices());
            return new Stored(Applied.Kind.RESULT, entry.index(), result);
        } catch (CommandRejectedException e) {
            // The message is not stored, because it may differ between builds.
            return new Stored(Applied.Kind.REJECTED, entry.index(), NO_RESULT);
        }
    }

    /** Returns whether a bulk write, which is one log entry with several commands, has been applied. */
    public boolean hasAppliedBulk() {
        return appliedBulk;
    }

    /**
     * Advances the group's replicated clock to the leader's timestamp in an entry. An earlier timestamp is ignored, so
     * time never goes back, even if a new leader's clock is behind.
     */
    private void advance(long millis) {
        if (millis > logMillis) {
            logMillis = millis;
        }
    }

    private void fold(Entry entry, Applied outcome) {
        long sum = Digests.then(fingerprint, entry.index());
        sum = Digests.then(sum, entry.kind().code());
        sum = Digests.then(sum, Fingerprint.of(entry.payload().asBuffer()));
        sum = Digests.then(sum, outcome.kind().code());
        resultHash = Digests.of(outcome.kind() == Applied.Kind.UNSUPPORTED ? NO_RESULT : outcome.result());
        fingerprint = Digests.then(sum, resultHash);
    }

    /**
     * Returns a hash of all applied entries, their results and the handler's state, or 0 on a standby. It is equal on
     * all replicas at the same index. Its cost does not depend on the length of the log.
     */
    public long digest() {
        return digest(handler::digest);
    }

    /** Like {@link #digest()}, with another digest of the handler's state. */
    public long digest(LongSupplier ofHandler) {
        return releases.runsActiveRelease() ? Digests.then(fingerprint, ofHandler.getAsLong()) : 0;
    }

    /** Returns the index of the last applied entry, or 0 if there is none. */
    public long applied() {
        return applied;
    }

    /** Returns the table of idempotency keys. Any thread may call this method. */
    public IdempotencyKeys keys() {
        return keys;
    }

    /** Returns the term in which the group got its secret, or 0 if it has none. Any thread may call this method. */
    public long secretTerm() {
        return secret.term();
    }

    /** Returns whether the group's secret has all marks of the previous release. Any thread may call this method. */
    public boolean isAtFloor() {
        return GroupSecret.allowsAllValues(secret.bytes());
    }

    /** Returns whether an entry has had the mark for large events. Any thread may call this method. */
    public boolean keepsEvents() {
        return keepsEvents;
    }

    /** Returns the number of open client sessions. */
    public int openSessions() {
        return sessions.size();
    }

    /** Returns how many retried commands were answered with a stored result instead of being applied again. */
    public long duplicates() {
        return duplicates;
    }

    /**
     * Returns a hash of the result of the last applied entry, or 0 if that entry ran no command. A duplicate command
     * also gives 0, because its stored result may come from another version of the application.
     */
    public long resultHash() {
        return ran ? resultHash : 0;
    }

    /** Returns the rolling hash of all entries and their results. */
    public long historyHash() {
        return fingerprint;
    }

    /**
     * Returns the name of the command that the most recently applied log entry ran, or an empty string if it ran none.
     */
    public String lastCommand() {
        return ran ? handler.lastCommand() : "";
    }

    /** Returns the highest leader timestamp of all applied entries, or 0. Any thread may call this method. */
    public long logMillis() {
        return logMillis;
    }

    /** Returns the objects that the last entry's command passed to {@link ApplyContext#publish}. */
    public List<Object> notices() {
        return notices;
    }
}

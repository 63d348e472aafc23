package io.muster.service.sharding.internal;

import io.muster.ApplyContext;
import io.muster.apply.keys.ReleasedKeys;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.CallContexts;
import io.muster.service.internal.Counter;
import io.muster.service.internal.GroupClock;
import io.muster.service.internal.Levels;
import io.muster.service.internal.ServiceLogic;
import io.muster.service.internal.Table;
import io.muster.service.internal.Tables;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of one shard: its fencing token, its outbox, the attempts at work inherited from earlier
 * leaders, and the state of each {@code ShardPart}.
 */
final class ShardState implements ServiceLogic<ShardCommand, ShardReply> {
    /**
     * The bits by which a recovery's number is shifted left to give {@code numberFloor}. That leaves room for a billion
     * numbers for each second between two recoveries.
     */
    private static final int NUMBER_BITS = 30;

    private static final long DEFAULT_KEY_WINDOW = Duration.ofHours(24).toMillis();

    /** The most rows that one entry evicts, for example after the limit was lowered. The next entries continue. */
    private static final int EVICTIONS_PER_ENTRY = 8192;

    private final ShardId id;
    private final Tables tables = new Tables();
    private final PartTables own;
    private final Counter token;
    private final Counter shards;
    private final Counter upgradedTo;
    private final Counter maxBytes;
    private final Counter keyWindow;
    private final Counter keepsResults;
    private final Counter recovery;
    private final Counter lastTime;
    private final Counter rewoundTo;
    private final Counter evictionLevelSince;
    private final Table<String, Attempts> attempts;

    /** Has at most one row. It is no counter, because the management API shows those. */
    private final Table<Integer, Bytes> secret;

    private final Letters outbox;
    private final @Nullable FinishedWork finished;
    private final Map<String, Mounted<?, ?, ?>> parts = new TreeMap<>();
    /** The tables of the shard and of its parts, which are weighed after each entry. */
    private final PartTables[] weighed;

    private final ArrayDeque<Letters.Letter> toSelf = new ArrayDeque<>();

    /** The size for the heap budget, which any thread may read. Apply never reads it. */
    volatile long publishedBytes;

    /**
     * The tokens of the leaders that began a piece of work, and neither recorded an outcome nor withdrew the attempt.
     */
    record Attempts(List<Long> tokens) {}

    /** A notice for the worker of a part. */
    record ForWorker(String part, Object notice) {}

    /** A notice for the callers that wait for a key. */
    record ForCallers(String part, Object key) {}

    ShardState(ShardId id, List<ShardPart<?, ?, ?>> declared) {
        this.id = id;
        this.own = new PartTables(tables, "shard", id, this::currentLevel);
        this.token = own.counter("token");
        this.shards = own.counter("shards");
        this.upgradedTo = own.counter("level");
        this.maxBytes = own.counter("max-bytes");
        this.keyWindow = own.counter("key-window");
        this.keepsResults = own.counter("keeps-results");
        this.recovery = own.counter("recovery");
        this.lastTime = own.counter("last-time");
        this.rewoundTo = own.counter("rewound-to");
        this.evictionLevelSince = own.counter("level-4-since");
        this.attempts = own.table("attempts", String.class, Attempts.class, (work, _) -> 200L + work.length());
        this.secret = own.table("secret", Integer.class, Bytes.class, (_, _) -> 0L);
        this.outbox = new Letters(own);
        declared.forEach(part -> parts.put(part.name(), new Mounted<>(part)));
        this.weighed = Stream.concat(Stream.of(own), parts.values().stream().map(part -> part.declared))
                .toArray(PartTables[]::new);
        this.finished = parts.values().stream()
                .map(part -> part.logic.finished())
                .filter(Objects::nonNull)
                .findAny()
                .orElse(null);
    }

    @Override
    public Tables tables() {
        return tables;
    }

    @Override
    public int level() {
        return Levels.KEPT_RETENTIONS;
    }

    @Override
    public int floor() {
        return Levels.FLOOR;
    }

    /**
     * Returns the command level that a command needs. The level of a part's own command is ignored, because it is sent
     * only after the shard has reached that level.
     */
    @Override
    public int level(ShardCommand command) {
        return switch (command) {
            case ShardCommand.Upgrade upgrade -> upgrade.level();
            case ShardCommand.Run run when run.context() != null -> Levels.JOBS_AND_RETRIES;
            case ShardCommand.RelayPiece _, ShardCommand.SetKeyWindow _ -> Levels.JOBS_AND_RETRIES;
            case ShardCommand.SetClock _ -> Levels.TIME_OF_DAY;
            case ShardCommand.SetLimit _ -> Levels.WORK_FROM_WRITES;
            case ShardCommand.Evict _ -> Levels.ONE_BUDGET;
            case ShardCommand.ReleaseKeys _ -> Levels.EVICTION;
            case ShardCommand.Relay relay when relay.afterGap() -> Levels.JOBS_AND_RETRIES;
            default -> 1;
        };
    }

    @Override
    public @Nullable ShardCommand withoutContext(ShardCommand command) {
        return command instanceof ShardCommand.Run run && run.context() != null
                ? new ShardCommand.Run(run.part(), run.token(), run.body())
                : null;
    }

    @Override
    public boolean isRefusal(ShardReply reply) {
        return reply instanceof ShardReply.Answered answer
                && parts.values().stream().anyMatch(part -> part.logic.isRefusal(answer.body()));
    }

    /** Returns the level at which entries are applied now. */
    int currentLevel() {
        return (int) Math.max(1, upgradedTo.value());
    }

    @Override
    public ShardReply apply(ShardCommand command, ApplyContext entry) {
        long now = entry.time().toEpochMilli();
        noticeRecovery(entry);
        ShardReply reply = switch (command) {
            case ShardCommand.Run run ->
                run.token() != 0 && run.token() != token.value()
                        ? new ShardReply.Stale()
                        : new ShardReply.Answered(mounted(run.part()).apply(run.body(), run.context(), entry));
            case ShardCommand.Begin begin -> begin(begin, entry);
            case ShardCommand.Upgrade upgrade -> done(() -> upgrade(upgrade));
            case ShardCommand.Tick _ -> done(() -> parts.values().forEach(part -> part.tick(entry)));
            case ShardCommand.SetClock set -> done(() -> setClock(set.reading(), entry));
            case ShardCommand.Attempt attempt -> attempt(attempt);
            case ShardCommand.Withdraw withdraw -> done(() -> withdraw(withdraw.token()));
            case ShardCommand.Relay relay ->
                outbox.receive(relay, now, letter -> run(letter.part(), letter.body(), entry));
            case ShardCommand.RelayPiece piece ->
                outbox.receive(piece, now, letter -> run(letter.part(), letter.body(), entry));
            case ShardCommand.SetKeyWindow window -> done(() -> keyWindow.set(window.millis()));
            case ShardCommand.SetLimit limit -> done(() -> maxBytes.set(limit.maxBytes()));
            case ShardCommand.Evict evict -> done(() -> evict(evict, now));
            case ShardCommand.ReleaseKeys release -> done(() -> entry.publish(new ReleasedKeys(release.keys())));
            case ShardCommand.Relayed relayed -> done(() -> outbox.remove(relayed.target(), relayed.last()));
            case ShardCommand.Hold hold -> done(() -> outbox.hold(hold.id(), now, hold.millis()));
            case ShardCommand.Release release ->
                outbox.release(release.id()) ? new ShardReply.Done(0) : new ShardReply.Stale();
        };
        // Check again, because this entry may have raised the shard to the level that handles recoveries.
        noticeRecovery(entry);
        if (currentLevel() >= Levels.EVICTION) {
            lastTime.set(now);
            if (evictionLevelSince.value() == 0) {
                evictionLevelSince.set(now);
            }
        }
        for (Letters.Letter letter = toSelf.poll(); letter != null; letter = toSelf.poll()) {
            run(letter.part(), letter.body(), entry);
        }
        makeRoom(now);
        publishedBytes = bytes();
        return reply;
    }

    private void setClock(GroupClock.Reading reading, ApplyContext entry) {
        long back = tables.clock().set(reading, entry);
        if (back != 0 || reading.accepted()) {
            parts.values().forEach(part -> part.clockSet(back, reading.accepted(), entry));
        }
    }

    private void upgrade(ShardCommand.Upgrade upgrade) {
        boolean reaches4 = currentLevel() < Levels.EVICTION && upgrade.level() >= Levels.EVICTION;
        upgradedTo.set(Math.max(upgradedTo.value(), upgrade.level()));
        if (upgrade.secret() != null && secret.size() == 0) {
            secret.put(0, upgrade.secret());
        }
        if (reaches4) {
            keepsResults.set(upgrade.keepsResults() ? 1 : 0);
            parts.values().forEach(part -> part.logic.reachedEvictionLevel());
        }
    }

    private boolean full() {
        return maxBytes.value() > 0 && bytes() >= maxBytes.value();
    }

    /**
     * Evicts finished work until the shard is below its limit. When callers check for room, they count evictable bytes
     * as free.
     */
    private void makeRoom(long now) {
        boolean more = currentLevel() >= Levels.EVICTION;
        for (int i = 0; finished != null && more && i < EVICTIONS_PER_ENTRY && full(); i++) {
            more = finished.evict(now, keepsResults.value() != 0);
        }
    }

    private void evict(ShardCommand.Evict evict, long now) {
        boolean keeps = keepsResults.value() != 0;
        boolean more = true;
        for (int i = 0; finished != null && more && i < EVICTIONS_PER_ENTRY && bytes() > evict.maxBytes(); i++) {
            more = evict.alsoRetained() ? finished.evict(now, keeps) : finished.evictSpare(now, keeps);
        }
    }

    /** Returns what the shard holds, given the limit and the clock of this node. */
    ShardUsage usage(long limit, long now) {
        ShardUsage usage = finished == null || currentLevel() < Levels.EVICTION
                ? ShardUsage.of(limit, bytes())
                : finished.usage(limit, bytes(), Math.max(now, lastTime.value()), keepsResults.value() != 0);
        return usage.withReplies(parts.values().stream()
                .mapToLong(part -> part.logic.keyedReplyBytes())
                .sum());
    }

    List<Expiring> expiring(long now) {
        return parts.values().stream()
                .flatMap(part -> part.logic.expiring(now, keepsResults.value() != 0).stream())
                .toList();
    }

    long spareBytes(long now) {
        return finished == null ? 0 : finished.spare(Math.max(now, lastTime.value()), keepsResults.value() != 0);
    }

    long bytesOf(String part) {
        return mounted(part).declared.bytes();
    }

    /** Returns the size at which the shard evicts, as a leader has logged it. */
    long evictsAt() {
        return maxBytes.value();
    }

    ShardId id() {
        return id;
    }

    /**
     * Records a new recovery, and tells the parts. Other shards may remember numbers, such as those of letters, that
     * this shard has issued and then lost. All numbering therefore continues far above them.
     */
    private void noticeRecovery(ApplyContext entry) {
        if (currentLevel() >= Levels.JOBS_AND_RETRIES && entry.recovery() > recovery.value()) {
            recovery.set(entry.recovery());
            rewoundTo.set(lastTime.value());
            parts.values().forEach(part -> part.recovered(entry));
        }
    }

    boolean mayPrecedeRecovery(long millis) {
        return rewoundTo.value() == 0 || millis <= rewoundTo.value();
    }

    /** Returns the time of day of the last entry before the latest recovery, or 0 if it was below command level 4. */
    long rewoundTo() {
        return Math.max(0, rewoundTo.value() - tables.clock().lead());
    }

    /** Returns whether a version without command level 4 may have led this shard at a log time. */
    boolean precedesEvictionLevel(long time) {
        return evictionLevelSince.value() == 0 || time + tables.clock().lead() < evictionLevelSince.value();
    }

    /** Returns the lower bound of all numbers that this shard issues and other shards see. Each recovery raises it. */
    private long numberFloor() {
        return recovery.value() << NUMBER_BITS;
    }

    /** Returns the {@code muster.idempotency.window} of the latest leader in milliseconds. */
    long keyWindow() {
        return keyWindow.value() == 0 ? DEFAULT_KEY_WINDOW : keyWindow.value();
    }

    private static ShardReply done(Runnable change) {
        change.run();
        return new ShardReply.Done(0);
    }

    private Bytes run(String part, Bytes body, ApplyContext entry) {
        return mounted(part).apply(body, null, entry);
    }

    private Mounted<?, ?, ?> mounted(String part) {
        return Objects.requireNonNull(
                parts.get(part), "this build lacks a part of the shard: deploy the newer version of Muster");
    }

    private ShardReply begin(ShardCommand.Begin begin, ApplyContext entry) {
        if (begin.term() != entry.term() || (shards.value() != 0 && shards.value() != begin.shards())) {
            return new ShardReply.Stale();
        }
        shards.set(begin.shards());
        maxBytes.set(begin.maxBytes());
        keepsResults.set(currentLevel() >= Levels.EVICTION && begin.keepsResults() ? 1 : 0);
        token.set(tables.tokens().next(entry));
        return new ShardReply.Done(token.value());
    }

    private ShardReply attempt(ShardCommand.Attempt attempt) {
        if (attempt.token() != token.value()) {
            return new ShardReply.Stale();
        }
        String[] name = attempt.work().split("/", 2);
        if (currentLevel() >= Levels.EVICTION && mounted(name[0]).logic.hasEnded(name[1])) {
            // Record no attempt: the work has ended since the leader read it, so nothing would ever remove the row.
            return new ShardReply.Done(0);
        }
        Attempts before = attempts.find(attempt.work());
        TreeSet<Long> tokens = new TreeSet<>(before == null ? List.of() : before.tokens());
        tokens.add(attempt.token());
        attempts.put(attempt.work(), new Attempts(List.copyOf(tokens)));
        return new ShardReply.Done(tokens.size());
    }

    private void withdraw(long former) {
        new TreeMap<>(attempts.rows()).forEach((work, row) -> {
            List<Long> rest =
                    row.tokens().stream().filter(each -> each != former).toList();
            if (rest.isEmpty()) {
                attempts.remove(work);
            } else {
                attempts.put(work, new Attempts(rest));
            }
        });
    }

    /** Returns how many leaders other than the given one have begun the work and recorded no outcome. */
    int attemptsBefore(String work, long leader) {
        Attempts row = attempts.find(work);
        return row == null
                ? 0
                : (int) row.tokens().stream().filter(each -> each != leader).count();
    }

    long token() {
        return token.value();
    }

    /** Returns the recorded number of shards in the group, or 0 before the first leader has begun. */
    int shards() {
        return (int) shards.value();
    }

    /** Returns the next letters for a target that has received all up to the number {@code confirmed}. */
    ShardCommand.Relay batch(ShardId target, long confirmed, int maxBytes) {
        long first = outbox.next(target, confirmed);
        return new ShardCommand.Relay(id, first, outbox.batch(target, confirmed, maxBytes), first != confirmed + 1);
    }

    Letters outbox() {
        return outbox;
    }

    long bytes() {
        long bytes = 0;
        for (PartTables each : weighed) {
            bytes += each.bytes();
        }
        return bytes;
    }

    @SuppressWarnings("unchecked") // the logic was created by the part with this name
    <P extends PartLogic<?, ?>> P logic(ShardPart<P, ?, ?> part) {
        return (P) mounted(part.name()).logic;
    }

    /** One part in this shard. It is also the context of the command being applied. */
    private final class Mounted<P extends PartLogic<C, R>, C, R> implements PartContext<C> {
        private final ShardPart<P, C, R> part;
        private final PartTables declared;
        private final P logic;
        private @Nullable ApplyContext entry;
        private CallContexts.@Nullable Values callerContext;
        private @Nullable R lastReply;
        private Bytes lastEncoded = Bytes.EMPTY;

        Mounted(ShardPart<P, C, R> part) {
            this.part = part;
            this.declared = new PartTables(tables, part.name(), id, ShardState.this::currentLevel);
            this.logic = part.logic().apply(declared);
        }

        Bytes apply(Bytes body, CallContexts.@Nullable Values values, ApplyContext current) {
            callerContext = values;
            entry = current;
            C command = Objects.requireNonNull(part.commands().decode(body.array()));
            return encode(logic.apply(command, this));
        }

        /**
         * Encodes a reply, and reuses the last encoding for the same instance. Replies are immutable, and the commands
         * of a batch often have the same constant as their reply.
         */
        @SuppressWarnings("ReferenceEquality") // equals could cost as much as the encoding
        private Bytes encode(R reply) {
            if (lastReply == null || reply != lastReply) {
                lastEncoded = Bytes.of(part.replies().encode(reply));
                lastReply = reply;
            }
            return lastEncoded;
        }

        void tick(ApplyContext current) {
            entry = current;
            logic.tick(this);
        }

        void clockSet(long back, boolean accepted, ApplyContext current) {
            entry = current;
            logic.clockSet(back, accepted, this);
        }

        @Override
        public GroupClock clock() {
            return tables.clock();
        }

        void recovered(ApplyContext current) {
            entry = current;
            logic.recovered(numberFloor(), this);
        }

        @Override
        public CallContexts.@Nullable Values callerContext() {
            return callerContext;
        }

        @Override
        public long keyWindow() {
            return ShardState.this.keyWindow();
        }

        @Override
        public @Nullable Bytes secret() {
            return secret.find(0);
        }

        @Override
        public ApplyContext entry() {
            return Objects.requireNonNull(entry);
        }

        @Override
        public ShardId shard() {
            return id;
        }

        @Override
        public long token() {
            return token.value();
        }

        @Override
        public int level() {
            return currentLevel();
        }

        @Override
        public boolean full() {
            if (!ShardState.this.full()) {
                return false;
            }
            makeRoom(entry().time().toEpochMilli());
            return ShardState.this.full();
        }

        @Override
        public ShardId locate(String type, String key) {
            if (shards.value() == 0) {
                throw new IllegalStateException("only commands of a leader may locate a key in apply");
            }
            return ShardLayout.locate(id.group(), shards(), type, key);
        }

        @Override
        public void send(ShardId target, C command) {
            send(part, target, command);
        }

        @Override
        public <D> void send(ShardPart<?, D, ?> receiver, ShardId target, D command) {
            Letters.Letter letter = new Letters.Letter(receiver.name(), receiver.encode(command));
            if (target.equals(id)) {
                toSelf.add(letter);
            } else {
                outbox.post(target, letter, numberFloor());
                entry().publish(Letters.Notice.POSTED);
            }
        }

        @Override
        public void wakeWorker(Object notice) {
            entry().publish(new ForWorker(part.name(), notice));
        }

        @Override
        public void wakeCallers(Object key) {
            entry().publish(new ForCallers(part.name(), key));
        }

        @Override
        public void settled(String work) {
            if (attempts.size() > 0) {
                attempts.remove(part.name() + "/" + work);
            }
        }
    }

    /** Callers and other shards bring new work. All else is written by the shard's leader, or by a backup. */
    @Override
    public boolean isUrgent(ShardCommand command) {
        boolean newWork = command instanceof ShardCommand.Run run
                ? run.token() == 0
                : command instanceof ShardCommand.Relay || command instanceof ShardCommand.RelayPiece;
        return !newWork;
    }
}

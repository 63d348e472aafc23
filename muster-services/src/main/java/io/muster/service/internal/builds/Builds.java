package io.muster.service.internal.builds;

import io.muster.Host;
import io.muster.MusterNode;
import io.muster.NoQuorumException;
import io.muster.ServiceException;
import io.muster.bytecode.CodeSources;
import io.muster.codec.TypeOutline;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.type.Losses;
import io.muster.codes.ServiceCodes;
import io.muster.internal.Interruptions;
import io.muster.question.Asked;
import io.muster.question.Body;
import io.muster.question.Question;
import io.muster.question.Reply;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Members;
import io.muster.service.internal.Names;
import io.muster.service.internal.Waits;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the application's values, and refuses a value from a newer build if this build would lose a part of it. The
 * nodes exchange their {@link BuildHistory} outside the log, so no command depends on it. Before {@code start}, nothing
 * is refused. A client's build counts like a member's, so a member drops no field that a client has written. This class
 * is thread-safe.
 */
public final class Builds {

    private static final Question<byte[], byte[]> HISTORY = new Question<>("muster.builds", Body.BYTES, Body.BYTES);
    private static final Duration ASK = Duration.ofSeconds(1);
    private static final Duration ASK_AGAIN = Duration.ofSeconds(5);
    private static final Duration PULL_EVERY = Duration.ofMinutes(1);
    private static final Duration RETRY_AFTER = Duration.ofMillis(25);
    private static final int DOUBTS_MAX = 1000;

    /**
     * The requirement that is reported when too few members have answered. No node satisfies it, so the work is not
     * moved, but retried on this node.
     */
    private static final Definition MORE_ANSWERS = new Definition(0, "answers of the members", 0, List.of());

    private final BuildHistory history = new BuildHistory();
    private final StartChecks checks = new StartChecks();

    /** The definitions that precede the start. Writes need the jobs while the node replays its log. */
    private final List<Runnable> early = new ArrayList<>();

    /** For each member, the latest revision of this node's history that it has received. */
    private final Map<String, Long> delivered = new ConcurrentHashMap<>();

    private final Map<String, CompletableFuture<?>> sending = new ConcurrentHashMap<>();

    /**
     * For each unreadable part of a value that the members were asked about, the monotonic time at which to ask again.
     */
    private final Map<String, Long> doubts = new ConcurrentHashMap<>();

    /** The stored types that this node has for the places that it has checked, as requirements that it satisfies. */
    private final Set<Definition> ownTypes = ConcurrentHashMap.newKeySet();

    /**
     * Whether this node has received the members' history since its start. If not, it asks again at {@code
     * nextCatchUp}.
     */
    private volatile boolean caughtUp;

    private volatile long nextCatchUp;

    private volatile @Nullable Started started;
    private volatile long nextPull;
    private int pulls;
    /**
     * The revision of the history that includes all of this node's definitions. {@code announced} is the latest
     * revision that a member has received from this node, which matters on a client.
     */
    private final AtomicLong defined = new AtomicLong();

    private final AtomicLong announced = new AtomicLong();

    /** The {@link BuildHistory#withdrawals} that this node has sent to the members before a write. */
    private volatile long withdrawalsSent;

    private record Started(
            MusterNode node,
            HistoryFile file,
            Driver driver,
            long since,
            AbandonedFields fields,
            RetypedPlaces places,
            ValueTrial values) {}

    /** Loads the history, and starts to exchange it. Call this before any service starts. */
    public void start(MusterNode node) {
        HistoryFile file = new HistoryFile(node.config());
        file.load(history);
        long since = Math.max(node.host().clock().millis(), history.latestTime() + 1);
        Started now = new Started(
                node,
                file,
                new Driver(node.host(), "muster-builds"),
                since,
                new AbandonedFields(node, history),
                new RetypedPlaces(node, history),
                new ValueTrial(node, history, this::hasCaughtUp, since));
        nextCatchUp = node.host().nanoTime();
        checks.add(StartChecks.Kind.STORED_TYPES, now.places()::failure);
        checks.add(StartChecks.Kind.STORED_VALUES, now.values()::failure);
        synchronized (early) {
            started = now;
            early.forEach(Runnable::run);
            early.clear();
        }
        if (node.config().client()) {
            nextPull = node.host().nanoTime();
            now.driver().start(() -> pull(now));
            return;
        }
        HISTORY.serve(node.requests(), theirs -> {
            merge(now, theirs);
            return HistoryFile.CODEC.encode(history.entries());
        });
        now.fields().serve();
        now.places().serve();
        now.values().serve();
        now.driver().start(() -> spread(now));
    }

    /** Saves the history, and stops sending it. */
    public void stop() {
        Started now = started;
        if (now != null) {
            now.driver().stop();
            now.values().stop();
            now.file().save(history);
        }
    }

    /** Records that this node has some classes. Call this before encoding or decoding their values. */
    public void define(Collection<TypeOutline> outlines) {
        for (TypeOutline outline : outlines) {
            define(outline.type(), new Definition(0, outline.type().getSimpleName(), 0, outline.members()));
        }
    }

    /** Records that this node has a definition, which comes from the jar that contains the class {@code source}. */
    public void define(Class<?> source, Definition definition) {
        Started now;
        synchronized (early) {
            now = started;
            if (now == null) {
                early.add(() -> define(source, definition));
            }
        }
        long code = now == null ? 0 : CodeSources.hash(source);
        if (now != null && code != 0 && history.addOwn(definition.in(code), now.since())) {
            defined.accumulateAndGet(history.revision(), Math::max);
            now.driver().wake();
        }
    }

    /** Records that the application will use a place, so that a changed type is found before the node is ready. */
    public void declare(StoredPlace place) {
        Started now;
        synchronized (early) {
            now = started;
            if (now == null) {
                early.add(() -> declare(place));
            }
        }
        if (now != null) {
            now.places().declare(place);
        }
    }

    /**
     * Makes a member decode the values of a collection if its build is new, before the node is ready.
     *
     * @param decoders captures the keys and values, and returns a task for each that decodes it
     */
    public void tryOut(StoredPlace place, Supplier<Stream<Runnable>> decoders) {
        Started now = started;
        if (now != null) {
            now.values().declare(place, decoders);
        }
    }

    private boolean hasCaughtUp() {
        Started now = started;
        if (now != null) {
            catchUp(now);
        }
        return caughtUp;
    }

    /** Adds a fact about stored data to the history, beside the others on its subject. */
    public void addNote(String subject, String fact) {
        Started now = started;
        if (now != null) {
            history.addNote(subject, fact, now.since());
            now.driver().wake();
        }
    }

    /** Replaces the facts on a subject, saves them, and waits briefly until the other members have them. */
    public void replaceNote(String subject, List<String> facts) {
        Started now = started;
        if (now != null) {
            history.replaceNote(subject, List.copyOf(facts), now.since());
            now.file().save(history);
            exchangeWithAll(now);
        }
    }

    /** Returns the facts of the latest call of {@link #replaceNote} on any node. */
    public List<String> latestNote(String subject) {
        var _ = hasCaughtUp();
        List<Definition> all = history.notes(subject);
        return all.isEmpty() ? List.of() : all.getLast().members();
    }

    /** Returns the facts that {@link #addNote} has added on any node, as far as this node knows them. */
    public List<String> notes(String subject) {
        return history.notes(subject).stream()
                .flatMap(note -> note.members().stream())
                .toList();
    }

    /** Returns whether any build is known to have written to the place with a name. */
    public boolean wasWritten(String place) {
        return !history.writtenTypes(Definition.storedTypes(place, "")).isEmpty();
    }

    /** Returns the checks that this node's build must pass before the node is ready. */
    public StartChecks checks() {
        return checks;
    }

    /**
     * Checks that this node can read what other builds have written to a place. The first call may wait a second.
     *
     * @throws Unreadable if this node would misread such a value
     */
    public void beforeRead(StoredPlace place) {
        Started now = started;
        if (now == null) {
            return;
        }
        catchUp(now);
        long revision = history.revision();
        if (place.checkedAt == revision) {
            return;
        }
        Definition own = place.definition();
        ownTypes.add(own.asTypesNeed());
        for (Definition written : history.writtenTypes(own)) {
            Optional<String> change = place.misread(written);
            if (change.isPresent()) {
                throw Unreadable.retyped(written.asTypesNeed(), place.name(), change.get());
            }
        }
        if (now.places().check(place)) {
            place.checkedAt = revision;
        }
    }

    /**
     * Calls {@link #announce} and {@link #beforeRead}, and then records that the place holds values of this node's
     * types. If the check throws, nothing is recorded.
     */
    public void beforeWrite(StoredPlace place) {
        Started now = started;
        if (now == null) {
            return;
        }
        announce();
        beforeRead(place);
        now.values().beforeWrite(place);
        now.places().wrote(place);
        long withdrawals = history.withdrawals();
        if (withdrawalsSent != withdrawals) {
            // Until an older node hears of this build, it would discard a field of the value.
            exchangeWithAll(now);
            withdrawalsSent = withdrawals;
        }
        long revision = history.revision();
        // Records the types only once this node has the members' history. A record cannot be withdrawn, and might
        // conflict with one that this node does not know yet. A later write then makes the record.
        if (caughtUp && place.recordedAt != revision) {
            if (history.addTypes(place.definition(), now.since())) {
                now.driver().wake();
                if (now.node().config().client()) {
                    // One attempt only, because a client that is cut off can still write to the outbox.
                    exchangeWithAll(now);
                }
            }
            place.recordedAt = revision;
        }
    }

    /** Fetches the history once, because a client or a new member starts without it. */
    private void catchUp(Started now) {
        if (caughtUp) {
            return;
        }
        MusterNode node = now.node();
        if (!hasHeardMembers(node) && !Waits.left(node.host(), nextCatchUp).isPositive()) {
            List<String> members = Members.othersWithServices(node);
            exchangeAndWait(now, members);
            // Delays the next attempt, because local reads continue without a quorum and must not wait each time.
            nextCatchUp = Waits.deadline(node.host(), members.isEmpty() ? Duration.ZERO : ASK_AGAIN);
        }
        if (hasHeardMembers(node)) {
            caughtUp = true;
        }
    }

    private boolean hasHeardMembers(MusterNode node) {
        return !delivered.isEmpty()
                || (Members.othersWithServices(node).isEmpty()
                        && Members.ofCluster(node).stream()
                                .anyMatch(member -> member.id().equals(node.id())));
    }

    /**
     * On a client, waits until the reachable members know its definitions. Call this before writing a value, because
     * the client may be gone when a member reads the value and must find out which build has its fields.
     *
     * @throws NoQuorumException if no member has answered within {@code muster.write.timeout}
     */
    public void announce() {
        Started now = started;
        long needed = defined.get();
        if (now == null || !now.node().config().client() || announced.get() >= needed) {
            return;
        }
        MusterNode node = now.node();
        long deadline = Waits.deadline(node.host(), node.config().calls().writeTimeout());
        try {
            while (!tellMembers(now)) {
                if (!Waits.left(node.host(), deadline).isPositive()) {
                    throw new NoQuorumException(
                            "this client has reached no member",
                            node.config().timing().electionTimeout(),
                            null);
                }
                node.host().sleep(RETRY_AFTER);
            }
        } catch (InterruptedException e) {
            throw Interruptions.whileAwaiting("a member");
        }
    }

    /** Sends the history to all members, and returns whether one has taken it. That member tells the others. */
    private boolean tellMembers(Started now) throws InterruptedException {
        long revision = history.revision();
        Waits.done(now.node().host(), exchange(now, Members.othersWithServices(now.node())), ASK);
        return announced.get() >= revision;
    }

    private void exchangeWithAll(Started now) {
        exchangeAndWait(now, Members.othersWithServices(now.node()));
    }

    /** Exchanges the history with some members, and returns whether all of them have answered in time. */
    private boolean exchangeAndWait(Started now, List<String> members) {
        CompletableFuture<Void> all = exchange(now, members);
        return Waits.doneUninterruptibly(now.node().host(), all, ASK) && !all.isCompletedExceptionally();
    }

    /** Returns whether this node's build satisfies {@code need}, the requirement of some work. */
    public boolean has(Definition need) {
        return history.has(need) || ownTypes.contains(need);
    }

    /** Returns whether a newer build than this node's has run in the cluster. */
    public boolean outdated() {
        return history.newer().isPresent();
    }

    /**
     * Returns a requirement that selects a newer build, if one has run in the cluster. It prefers a build that defines
     * the name of {@code named}.
     */
    public Optional<Definition> newer(Definition named) {
        return history.newerNamed(named.name()).or(history::newer);
    }

    /** Like {@link #has}, but also true if this node runs the newest build and has not used the required class yet. */
    boolean mayHave(Definition need) {
        return has(need) || (need.isClass() && !has(new Definition(0, need.name(), 0, List.of())) && !outdated());
    }

    /**
     * Runs a decoder. The first time that a value has a particular unknown field, it waits up to a second for the other
     * nodes' histories.
     *
     * @throws Unreadable if the value has a part that only a newer build can read
     * @throws MalformedValueException if the value does not fit its class, and no newer build is known
     */
    public <T extends @Nullable Object> T read(Supplier<T> decoder) {
        Started now = started;
        if (now == null) {
            return decoder.get();
        }
        List<String> lost;
        List<String> ignored;
        try (Losses losses = Losses.recordAlsoInJson()) {
            T value = decoder.get();
            lost = losses.names();
            ignored = losses.unacceptedProperties();
            if (lost.isEmpty()) {
                return value;
            }
        } catch (MalformedValueException e) {
            String problem = Names.shown(String.valueOf(e.getMessage()), 200);
            refuseIfNewer(now, problem, history::newer);
            throw e;
        }
        if (now.node().config().client()) {
            learnOfLosses(now, lost);
        }
        // All fields are listed at once, so that one command accepts them.
        note(lost);
        for (String member : lost) {
            if (!history.isLossAccepted(member)) {
                refuseIfNewer(now, member, () -> history.newerWith(member));
            }
        }
        ignored.forEach(this::refuseIfRead);
        // The lost fields were removed, or their loss was accepted. Decoding again outside Losses logs a warning about
        // them.
        return decoder.get();
    }

    /**
     * Throws {@link Unreadable} if this build ignores a JSON property that an earlier build has read. A caller that
     * only reads may omit the properties of a newer build, but would take a renamed one for zero.
     */
    public void requireEarlierProperties(List<String> ignored) {
        ignored.stream()
                .filter(property -> history.newerWith(property).isEmpty())
                .forEach(this::refuseIfRead);
    }

    /** A JSON library cannot tell a rename from a removal, so each must be declared. */
    private void refuseIfRead(String property) {
        Optional<Definition> reader = history.lastWith(property);
        if (reader.isPresent()) {
            throw Unreadable.ignored(reader.get(), property);
        }
    }

    /** Asks the members before a client discards a field, and at times while it refuses one. Nobody tells a client. */
    private void learnOfLosses(Started now, List<String> lost) {
        if (lost.stream().anyMatch(history::isLossAccepted)) {
            exchangeWithAll(now);
        } else {
            var _ = askMembers(now, lost.getFirst());
        }
    }

    /** Records that a stored value has fields that this build lacks, so that they are listed if no member has them. */
    public void note(List<String> fields) {
        Started now = started;
        if (now != null) {
            fields.stream()
                    .filter(field -> history.newerWith(field).isPresent() && !history.isLossAccepted(field))
                    .forEach(now.fields()::add);
        }
    }

    /** Returns whether a value would probably be refused again. If so, this counts as a refusal. */
    public boolean stillRefuses(Unreadable earlier) {
        note(List.of(earlier.part()));
        return earlier.isRetyped() || (outdated() && !history.isLossAccepted(earlier.part()));
    }

    /** Returns the fields that stored values hold, and that the build of no member has. */
    public List<String> abandonedFields() {
        Started now = started;
        return now == null ? List.of() : now.fields().listed();
    }

    /**
     * Lets all nodes discard the fields that any member lists in {@link #abandonedFields}, and returns those. The
     * consent ends when a node with such a field runs again.
     *
     * @throws ServiceException if a member does not answer, or this node is a witness
     */
    public List<String> acceptLoss() {
        Started now = started;
        if (now == null) {
            throw new ServiceException(
                    ServiceCodes.NOT_ENABLED,
                    ServiceException.Reason.UNAVAILABLE,
                    "a witness knows no builds: call another member");
        }
        List<String> fields = now.fields().confirmed();
        if (!fields.isEmpty()) {
            fields.forEach(history::acceptLoss);
            now.file().save(history);
            exchangeWithAll(now);
            Driver.LOG.log(Level.WARNING, "an operator has accepted the loss of the fields " + fields);
        }
        return fields;
    }

    /** Extends the consent to a switch to the services, which discard its fields once no member has them. */
    public void acceptLossAfterSwitch(List<String> fields) {
        Started now = started;
        if (now != null && !fields.isEmpty()) {
            fields.forEach(history::consentToLoss);
            now.file().save(history);
            now.driver().wake();
        }
    }

    /** Throws {@link Unreadable} if only a newer build has a class, which is given by its simple name. */
    public void requireNotNewer(String className) {
        Started now = started;
        if (now != null && !history.has(new Definition(0, className, 0, List.of()))) {
            // Also requires this build to be outdated, because a node of the same build that started later may have
            // been the first to use the class.
            refuseIfNewer(
                    now,
                    "the class " + Names.shown(className, 100),
                    () -> history.newerNamed(className).filter(_ -> outdated()));
        }
    }

    private void refuseIfNewer(Started now, String part, Supplier<Optional<Definition>> newer) {
        boolean informed = newer.get().isPresent() || askMembers(now, part);
        Optional<Definition> need = newer.get();
        if (need.isPresent() || !informed) {
            throw new Unreadable(need.orElse(MORE_ANSWERS), part);
        }
    }

    /**
     * Asks the members for their histories, because that of the value's writer may not have arrived yet. Returns false
     * if too few members have ever answered.
     */
    private boolean askMembers(Started now, String part) {
        MusterNode node = now.node();
        Long again = doubts.get(part);
        if (again != null && Waits.left(node.host(), again).isPositive()) {
            return true;
        }
        List<String> members = Members.othersWithServices(node);
        boolean complete = exchangeAndWait(now, members);
        boolean client = node.config().client();
        boolean informed = delivered.size() >= members.size() / 2 + (client ? 1 : 0);
        if (doubts.size() >= DOUBTS_MAX) {
            doubts.clear();
        }
        if (informed) {
            // A member that has heard from all others asks again only rarely, because new builds are pushed to members.
            doubts.put(part, Waits.deadline(node.host(), complete && !client ? Duration.ofHours(1) : ASK_AGAIN));
        }
        return informed;
    }

    /** On a client, periodically exchanges the history with one member, choosing the members in turn. */
    private Duration pull(Started now) {
        Host host = now.node().host();
        if (history.revision() > 0 && !Waits.left(host, nextPull).isPositive()) {
            List<String> members = Members.othersWithServices(now.node());
            delivered.keySet().retainAll(members);
            if (!members.isEmpty()) {
                nextPull = Waits.deadline(host, ASK_AGAIN);
                var _ = exchange(now, members.get(Math.floorMod(pulls++, members.size())))
                        .thenRun(() -> nextPull = Waits.deadline(host, PULL_EVERY));
            }
        }
        now.places().step();
        now.fields().step();
        return Driver.IDLE;
    }

    private Duration spread(Started now) {
        long revision = history.revision();
        if (revision == 0) {
            return Driver.IDLE;
        }
        List<String> members = Members.othersWithServices(now.node());
        delivered.keySet().retainAll(members);
        sending.values().removeIf(CompletableFuture::isDone);
        List<String> behind = members.stream()
                .filter(member -> delivered.getOrDefault(member, 0L) < revision)
                .toList();
        behind.forEach(member -> sending.computeIfAbsent(member, _ -> exchange(now, member)));
        now.file().save(history);
        now.places().step();
        now.fields().step();
        return Driver.IDLE;
    }

    private CompletableFuture<Void> exchange(Started now, List<String> members) {
        return CompletableFuture.allOf(
                members.stream().map(member -> exchange(now, member)).toArray(CompletableFuture<?>[]::new));
    }

    /** Sends this node's history, and merges the member's. The future fails if the member is silent. */
    private CompletableFuture<?> exchange(Started now, String member) {
        long revision = history.revision();
        byte[] own = HistoryFile.CODEC.encode(history.entries());
        Asked<byte[]> asked = now.node()
                .host()
                .system()
                .withCallbacks(() -> HISTORY.ask(now.node().requests(), member, own, ASK));
        return asked.later().thenAccept(reply -> {
            // A member that does not serve the topic has no history.
            if (!(reply instanceof Reply.NotServed<byte[]>)) {
                merge(now, reply.orThrow());
                announced.accumulateAndGet(revision, Math::max);
            }
            delivered.merge(member, revision, Math::max);
            if (history.revision() != revision) {
                now.driver().wake();
            }
        });
    }

    private void merge(Started now, byte[] body) {
        long before = history.revision();
        history.merge(Objects.requireNonNull(HistoryFile.CODEC.decode(body)));
        if (history.revision() != before) {
            now.driver().wake();
        }
    }
}

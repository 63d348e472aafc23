package io.muster.service.internal.builds;

import io.muster.MusterNode;
import io.muster.bytecode.CodeSources;
import io.muster.codec.TypeOutline;
import io.muster.codec.type.Losses;
import io.muster.codes.ServiceCodes;
import io.muster.question.Body;
import io.muster.question.Question;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Members;
import io.muster.service.internal.Names;
import io.muster.service.internal.Waits;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the stored values of each collection with a new build, and keeps the node unready if that build fails on more
 * of them than the serving build does.
 *
 * <p>A build that passes leaves a note in the {@link BuildHistory}: the hash of its jars, the hash of the values'
 * classes, and its number of failures. A build with such a note always passes again. The note also stands in for the
 * serving build if no member runs it. This class is thread-safe.
 */
final class ValueTrial {
    private static final Question<String, byte[]> FAILURES =
            new Question<>("muster.builds.values", Body.TEXT, Body.BYTES);
    private static final int PLACES_MAX = 10_000;

    /** How long a node counts as starting, and how long the members' numbers of failures stay valid. */
    private static final Duration RECENT = Duration.ofMinutes(1);

    private static final Duration WAIT = Duration.ofSeconds(5);

    /** The pause after a failed trial, as a multiple of its duration. */
    private static final int PAUSE_FACTOR = 20;

    private final MusterNode node;
    private final BuildHistory history;
    private final BooleanSupplier caughtUp;
    private final long since;
    private final long startingUntil;
    private final Driver driver;
    private final AtomicBoolean driven = new AtomicBoolean();
    private final Map<String, Subject> subjects = new ConcurrentHashMap<>();
    private final Map<String, Subject> open = new ConcurrentHashMap<>();

    /** The trial of one collection. Only the driver uses the fields that are not volatile or final. */
    private static final class Subject {
        final StoredPlace place;
        final Supplier<Stream<Runnable>> decoders;
        final boolean decidesReadiness;
        final CompletableFuture<Boolean> tried = new CompletableFuture<>();
        volatile @Nullable String refusal;
        long nextTrial;
        long nextQuestion;
        OptionalInt ofMembers = OptionalInt.empty();

        Subject(StoredPlace place, Supplier<Stream<Runnable>> decoders, boolean decidesReadiness, long now) {
            this.place = place;
            this.decoders = decoders;
            this.decidesReadiness = decidesReadiness;
            this.nextTrial = now;
            this.nextQuestion = now;
        }
    }

    /** The number of values that a build cannot read, and the reason for the first. */
    private record Failures(int count, String first) {}

    /**
     * Creates the trial of a node.
     *
     * @param caughtUp fetches the members' history, and tells whether the node has it
     * @param since the node's start time in the history
     */
    ValueTrial(MusterNode node, BuildHistory history, BooleanSupplier caughtUp, long since) {
        this.node = node;
        this.history = history;
        this.caughtUp = caughtUp;
        this.since = since;
        this.startingUntil = Waits.deadline(node.host(), RECENT);
        this.driver = Driver.forUserCode(node.host(), "muster-values");
    }

    /** Answers with this build's number of failures in a collection, or with nothing unless it has passed. */
    void serve() {
        FAILURES.serveAsync(node.requests(), name -> {
            Subject subject = subjects.get(name);
            if (subject == null || open.containsKey(name)) {
                return CompletableFuture.completedFuture(new byte[0]);
            }
            return CompletableFuture.supplyAsync(
                    () -> ByteBuffer.allocate(Integer.BYTES)
                            .putInt(decode(subject).count())
                            .array(),
                    task -> node.host().start("muster-values", task));
        });
    }

    void stop() {
        driver.stop();
    }

    /** Adds a collection. {@code decoders} captures its present keys and values, and may wait for a quorum. */
    void declare(StoredPlace place, Supplier<Stream<Runnable>> decoders) {
        if (subjects.containsKey(place.name()) || subjects.size() >= PLACES_MAX) {
            return;
        }
        boolean starting = Waits.left(node.host(), startingUntil).isPositive();
        Subject subject = new Subject(place, decoders, starting, node.host().nanoTime());
        if (open.putIfAbsent(place.name(), subject) == null) {
            subjects.put(place.name(), subject);
            if (driven.compareAndSet(false, true)) {
                driver.start(this::step);
            }
            driver.wake();
        }
    }

    private Duration step() {
        if (open.isEmpty() || !caughtUp.getAsBoolean()) {
            return open.isEmpty() ? Driver.IDLE : Driver.AFTER_REFUSAL;
        }
        for (String name : open.keySet().stream().sorted().toList()) {
            Subject subject = open.get(name);
            if (subject != null && !Waits.left(node.host(), subject.nextTrial).isPositive()) {
                long began = node.host().nanoTime();
                String refusal = judge(subject);
                if (refusal == null) {
                    open.remove(name);
                } else if (subject.refusal == null) {
                    Driver.LOG.log(Level.WARNING, ServiceCodes.VALUE_OF_NEWER_BUILD + " " + refusal);
                }
                subject.refusal = refusal;
                subject.tried.complete(true);
                Duration pause = Duration.ofNanos(node.host().nanoTime() - began);
                subject.nextTrial = Waits.deadline(node.host(), pause.multipliedBy(PAUSE_FACTOR));
            }
        }
        return Driver.IDLE;
    }

    /** Returns why this build must not serve a collection, or leaves its note and returns null. */
    private @Nullable String judge(Subject subject) {
        StoredPlace place = subject.place;
        List<Definition> notes = notes(place);
        if (!notes.isEmpty() && isOwn(notes.getLast(), place)) {
            return null;
        }
        Failures own = hasRivals(place) ? decode(subject) : new Failures(0, "");
        if (own.count() > 0 && mayFail(subject) && own.count() > tolerated(subject, notes)) {
            return "this build cannot read " + own.count() + " of the values in " + place.name()
                    + ", unlike the previous build: " + own.first()
                    + ". Restore or annotate the class, remove those values, or use a collection with a new name";
        }
        history.replaceNote(
                subject(place),
                List.of(place.code().jars(), place.code().classes(), String.valueOf(own.count())),
                since);
        return null;
    }

    private static String subject(StoredPlace place) {
        return "the values in " + place.name();
    }

    private List<Definition> notes(StoredPlace place) {
        return history.notes(subject(place)).stream()
                .filter(note ->
                        note.members().size() >= 3 && note.members().get(2).matches("\\d{1,9}"))
                .toList();
    }

    private static boolean isOwn(Definition note, StoredPlace place) {
        return note.members().getFirst().equals(place.code().jars())
                && note.members().get(1).equals(place.code().classes());
    }

    /** Returns whether another build may have written to a collection. */
    private boolean hasRivals(StoredPlace place) {
        return notes(place).stream().anyMatch(note -> !isOwn(note, place))
                || history.writtenTypes(place.definition()).stream().anyMatch(each -> !each.equals(place.definition()))
                || place.code().outlines().stream()
                        .anyMatch(outline -> !others(outline).isEmpty());
    }

    private List<Definition> others(TypeOutline outline) {
        return history.ofOtherBuilds(outline.type().getSimpleName());
    }

    /** Returns whether this build is new to a collection, so that the trial can stop it. */
    private boolean mayFail(Subject subject) {
        StoredPlace place = subject.place;
        return subject.decidesReadiness
                && notes(place).stream().noneMatch(note -> isOwn(note, place))
                && !place.code().outlines().stream()
                        .allMatch(outline -> history.precedesChecks(CodeSources.hash(outline.type())));
    }

    /** Returns the number of values that the serving build may not read either. */
    private int tolerated(Subject subject, List<Definition> notes) {
        if (!Waits.left(node.host(), subject.nextQuestion).isPositive()) {
            subject.ofMembers = ask(subject.place);
            subject.nextQuestion = Waits.deadline(node.host(), subject.ofMembers.isPresent() ? RECENT : WAIT);
        }
        if (subject.ofMembers.isPresent()) {
            return subject.ofMembers.getAsInt();
        }
        if (notes.isEmpty()) {
            return hasOtherForm(subject.place) ? 0 : Integer.MAX_VALUE;
        }
        List<String> last = notes.getLast().members();
        return last.get(1).equals(subject.place.code().classes()) ? Integer.MAX_VALUE : Integer.parseInt(last.get(2));
    }

    /** Returns whether this build has changed a type or lost a member. Versions without notes record only those. */
    private boolean hasOtherForm(StoredPlace place) {
        List<Definition> written = history.writtenTypes(place.definition());
        return (!written.isEmpty() && !written.contains(place.definition()))
                || place.code().outlines().stream()
                        .anyMatch(outline -> others(outline).stream()
                                .anyMatch(other -> !outline.members().containsAll(other.members())));
    }

    private OptionalInt ask(StoredPlace place) {
        var asked = FAILURES.askAll(node.requests(), Members.othersWithServices(node), place.name(), WAIT);
        return Waits.replies(node.host(), asked, WAIT).answers().values().stream()
                .filter(body -> body.length == Integer.BYTES)
                .mapToInt(body -> ByteBuffer.wrap(body).getInt())
                .min();
    }

    private Failures decode(Subject subject) {
        int count = 0;
        String first = "";
        for (Iterator<Runnable> values = subject.decoders.get().iterator(); values.hasNext(); ) {
            String failure = failure(values.next());
            if (failure != null && count++ == 0) {
                first = Names.shown(failure, 400);
            }
        }
        return new Failures(count, first);
    }

    private @Nullable String failure(Runnable decoder) {
        try (Losses losses = Losses.recordAlsoInJson()) {
            decoder.run();
            return losses.unacceptedProperties().stream()
                    .filter(property -> history.lastWith(property).isPresent())
                    .map(Unreadable::describeIgnored)
                    .findFirst()
                    .orElse(null);
        } catch (RuntimeException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private boolean isPending(Subject subject) {
        return !subject.tried.isDone() && mayFail(subject) && hasRivals(subject.place);
    }

    /** Throws if this build has failed the trial of a place, so that it adds no value that the others cannot read. */
    void beforeWrite(StoredPlace place) {
        Subject subject = open.get(place.name());
        if (subject != null && isPending(subject)) {
            Waits.doneUninterruptibly(node.host(), subject.tried, WAIT);
        }
        String refusal = subject == null ? null : subject.refusal;
        if (refusal != null) {
            throw Unreadable.failedTrial(place, refusal);
        }
    }

    /** Returns why this node is not ready, with the remedy, or empty. */
    Optional<String> failure() {
        return open.values().stream()
                .flatMap(subject -> Stream.ofNullable(
                        isPending(subject)
                                ? "this build is new, and still reads the values in " + subject.place.name()
                                : subject.refusal))
                .sorted()
                .findFirst()
                .map(reason -> ServiceCodes.VALUE_OF_NEWER_BUILD + " " + reason);
    }
}

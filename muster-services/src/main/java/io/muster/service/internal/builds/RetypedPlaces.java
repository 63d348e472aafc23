package io.muster.service.internal.builds;

import io.muster.MusterNode;
import io.muster.codes.ServiceCodes;
import io.muster.question.Body;
import io.muster.question.Question;
import io.muster.service.internal.Members;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.internal.Waits;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Stops a rollout at a starting node that cannot read what another member keeps writing, because it has changed a type
 * or renamed a member. That node stays unready, and leaves the values to the others. A place that no member writes to
 * stops nothing here; {@link ValueTrial} reads the values that a collection already holds.
 *
 * <p>Only declared places count, because a build has one type for each of them. It may use several classes for the
 * state of an entity or for a signal. This class is thread-safe.
 */
final class RetypedPlaces {
    private static final Question<Definition, Boolean> WRITES =
            new Question<>("muster.builds.writing", ServiceCodecs.body(Definition.class), Body.FLAG);
    private static final Duration ASK = Duration.ofSeconds(1);

    /** How long a place counts as in use after a write, and how long a node counts as starting. */
    private static final Duration RECENT = Duration.ofMinutes(1);

    /** How long a starting node keeps asking members that do not answer. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final int PLACES_MAX = 10_000;

    private final MusterNode node;
    private final BuildHistory history;
    private final long startingUntil;
    private final long patientUntil;

    /** The monotonic time of this node's last write, by the record of the place and its types. */
    private final Map<Definition, Long> written = new ConcurrentHashMap<>();

    private final Map<Definition, StoredPlace> declared = new ConcurrentHashMap<>();

    /** The records of types that this node cannot read, and that may be in use. */
    private final Map<Definition, Conflict> conflicts = new ConcurrentHashMap<>();

    /** The records that this node can read, or that no member uses. */
    private final Set<Definition> harmless = ConcurrentHashMap.newKeySet();

    /** A changed type. {@code writer} is a member that uses the other type, or null while none is known. */
    private record Conflict(
            String place, String change, @Nullable String writer) {}

    RetypedPlaces(MusterNode node, BuildHistory history) {
        this.node = node;
        this.history = history;
        this.startingUntil = Waits.deadline(node.host(), RECENT);
        this.patientUntil = Waits.deadline(node.host(), PATIENCE);
    }

    void serve() {
        WRITES.serve(node.requests(), types -> {
            Long time = written.get(types);
            return time != null && isRecent(time);
        });
    }

    private boolean isRecent(long time) {
        return node.host().nanoTime() - time < RECENT.toNanos();
    }

    private boolean isStarting() {
        return Waits.left(node.host(), startingUntil).isPositive();
    }

    void wrote(StoredPlace place) {
        if (written.size() < PLACES_MAX || written.containsKey(place.definition())) {
            written.put(place.definition(), node.host().nanoTime());
        }
    }

    /** Includes a place in the node's readiness, although the node has not used it yet. */
    void declare(StoredPlace place) {
        if (isStarting() && declared.size() < PLACES_MAX && declared.putIfAbsent(place.definition(), place) == null) {
            compare(place);
        }
    }

    private void compare(StoredPlace place) {
        for (Definition other : history.writtenTypes(place.definition())) {
            if (!harmless.contains(other) && !conflicts.containsKey(other) && !other.equals(place.definition())) {
                // To an older build, a member that a newer one has dropped and replaced looks like a rename.
                place.unreadable(other, history.newer().isEmpty())
                        .ifPresentOrElse(
                                change -> conflicts.putIfAbsent(other, new Conflict(place.name(), change, null)),
                                () -> harmless.add(other));
            }
        }
    }

    /**
     * Throws if a member keeps writing values to a place that this node cannot read. It may wait a second. Returns
     * false if the members have not answered yet.
     */
    boolean check(StoredPlace place) {
        if (declared.containsKey(place.definition())) {
            compare(place);
        }
        boolean settled = true;
        for (Map.Entry<Definition, Conflict> each : conflicts.entrySet()) {
            Conflict known = each.getValue();
            if (known.place().equals(place.name())) {
                if (known.writer() != null || ask(each.getKey(), known)) {
                    throw Unreadable.retyped(each.getKey().asTypesNeed(), place.name(), known.change());
                }
                settled &= !conflicts.containsKey(each.getKey());
            }
        }
        return settled;
    }

    /** Compares the declared places while the node starts, and asks again about each conflict. */
    void step() {
        if (isStarting()) {
            declared.values().forEach(this::compare);
        } else {
            declared.clear();
        }
        written.values().removeIf(time -> !isRecent(time));
        conflicts.forEach(this::ask);
    }

    /** Returns whether a member uses the types of a conflict, and ends the conflict if none does. */
    private boolean ask(Definition other, Conflict conflict) {
        var asked = WRITES.askAll(node.requests(), Members.othersWithServices(node), other, ASK);
        Map<String, Boolean> answers = Waits.replies(node.host(), asked, ASK).answers();
        for (Map.Entry<String, Boolean> answer : answers.entrySet()) {
            if (answer.getValue()) {
                conflicts.put(other, new Conflict(conflict.place(), conflict.change(), answer.getKey()));
                return true;
            }
        }
        if (answers.size() == asked.size()
                || !Waits.left(node.host(), patientUntil).isPositive()) {
            harmless.add(other);
            conflicts.remove(other);
        }
        return false;
    }

    /** Returns why this node is not ready, with the remedy, or empty. */
    Optional<String> failure() {
        return conflicts.values().stream()
                .map(conflict -> ServiceCodes.VALUE_OF_NEWER_BUILD + " this build cannot read " + conflict.place()
                        + ", because it changes " + conflict.change()
                        + (conflict.writer() == null
                                ? ". It asks whether a member still writes such values"
                                : ", and " + conflict.writer() + " keeps writing such values. Restore the type, and"
                                        + " add a field, job or collection with a new name"))
                .sorted()
                .findFirst();
    }
}

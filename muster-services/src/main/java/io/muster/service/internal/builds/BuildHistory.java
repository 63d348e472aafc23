package io.muster.service.internal.builds;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The {@code Definition}s of all builds that have run in the cluster, each with the start time of the first node that
 * had it. These times tell whether a field or method that this build lacks was added by a newer build, or removed by
 * this one. A build that is deployed again in a rollback keeps its first time.
 *
 * <p>The history also holds the fields whose loss an operator has accepted. A node that has such a field withdraws that
 * consent, so that it does not cover the values of a later rollout.
 *
 * <p>Histories can be merged in any order, because the earliest time wins. This class is thread-safe.
 */
final class BuildHistory {

    /** The maximum encoded size of a history: half of what a request between nodes can carry. */
    private static final int WEIGHT_MAX = 512 << 10;

    /**
     * The part of {@code WEIGHT_MAX} for records of stored types. The rest leaves room for the classes of several
     * builds.
     */
    private static final int TYPES_WEIGHT_MAX = 256 << 10;

    /**
     * The maximum number of places, such as collections, that are recorded with the same types. It keeps generated
     * names, such as one collection for each user, from filling the history.
     */
    private static final int PLACES_PER_TYPE_MAX = 100;

    /** The part of {@code WEIGHT_MAX} for notes. A new subject is added only if its later notes would fit too. */
    private static final int NOTES_WEIGHT_MAX = 128 << 10;

    /** The number of notes on one subject that remain when a note replaces the others. */
    private static final int NOTES_KEPT = 4;

    /** The note whose time is the first start of a version of Muster that checks the services' stored values. */
    private static final Definition CHECKS = Definition.note("the checks of values", 0, List.of());

    private static final String CONSENTS = "the consents of switches";

    private final Map<Definition, Long> firstSeen = new LinkedHashMap<>();
    private final Map<Long, Long> codeFirstSeen = new HashMap<>();
    private final Set<Definition> own = new LinkedHashSet<>();
    private final Map<String, Optional<Definition>> verdicts = new HashMap<>();

    /**
     * Orders definitions from old to new. It compares the time of their jars first, because a node may first use one
     * class of a jar much later than the others.
     */
    private final Comparator<Definition> byAge = Comparator.<Definition>comparingLong(
                    each -> codeFirstSeen.getOrDefault(each.code(), Long.MAX_VALUE))
            .thenComparingLong(each -> firstSeen.getOrDefault(each, Long.MAX_VALUE));

    /** The records of stored types for each place, and in the next field the number of places with the same types. */
    private Map<String, List<Definition>> typesByPlace = Map.of();

    private Map<List<String>, Long> placesByTypes = Map.of();
    private long typesWeight;

    /** The notes by name, from old to new. */
    private Map<String, List<Definition>> notes = Map.of();

    /** The number of the latest {@link Definition#loss} of each field. */
    private Map<String, Integer> losses = Map.of();

    private volatile long revision;
    private volatile long withdrawals;

    /** A definition with the time of its first node's start, in milliseconds since 1970. */
    record Entry(Definition definition, long since) {}

    /** The form in which a history is stored and sent. */
    record Entries(List<Entry> all) {}

    /** Adds a definition of this node, whose start time is {@code started}. Returns false if it was already added. */
    synchronized boolean addOwn(Definition definition, long started) {
        if (!own.add(definition)) {
            return false;
        }
        verdicts.clear();
        merge(new Entries(List.of(new Entry(CHECKS, started), new Entry(definition, started))));
        return true;
    }

    synchronized void merge(Entries other) {
        add(other);
        for (String field : List.copyOf(losses.keySet())) {
            if (isLossAccepted(field) && hasField(field)) {
                decideLoss(field);
                withdrawals = withdrawals + 1;
            }
        }
    }

    /** Accepts that this build and others without a field discard it. */
    synchronized void acceptLoss(String field) {
        if (!handles(field)) {
            decideLoss(field);
        }
    }

    /** Accepts the loss of a field from the time at which no member has it. The next decision ends this consent. */
    synchronized void consentToLoss(String field) {
        addNote(CONSENTS, consent(field), latestTime());
    }

    private String consent(String field) {
        return field + " " + losses.getOrDefault(field, 0);
    }

    /** Returns the fields whose loss is to be accepted once no member has them. */
    synchronized List<String> awaitedLosses() {
        return notes(CONSENTS).stream()
                .flatMap(note -> note.members().stream())
                .flatMap(fact -> Stream.of(fact.split(" ", 2)[0]).filter(field -> fact.equals(consent(field))))
                .filter(field -> !handles(field))
                .toList();
    }

    private void decideLoss(String field) {
        Definition next = Definition.loss(field, losses.getOrDefault(field, 0) + 1);
        add(new Entries(List.of(new Entry(next, latestTime()))));
    }

    synchronized boolean isLossAccepted(String field) {
        return losses.getOrDefault(field, 0) % 2 == 1;
    }

    /** Returns how often this node has withdrawn the consent to a loss. */
    long withdrawals() {
        return withdrawals;
    }

    /** Returns whether this node certainly refuses no value for a field: it has that field, or discards it. */
    synchronized boolean handles(String field) {
        return isLossAccepted(field)
                || hasField(field)
                || (defines(ownerOf(field)) && newerWith(field).isEmpty());
    }

    private boolean defines(String name) {
        return own.stream().anyMatch(each -> each.name().equals(name));
    }

    /** Returns whether this node has a field that another build lacks. This build may have renamed the class. */
    private boolean hasField(String field) {
        String owner = ownerOf(field);
        boolean renamed = !defines(owner);
        return own.stream()
                .filter(mine -> mine.members().contains(memberOf(field)))
                .anyMatch(mine -> mine.name().equals(owner)
                        || (renamed
                                && firstSeen.keySet().stream()
                                        .anyMatch(other -> other.name().equals(owner)
                                                && mine.members().containsAll(other.members()))));
    }

    private static String ownerOf(String field) {
        return field.substring(0, Math.max(0, field.indexOf('.')));
    }

    private static String memberOf(String field) {
        return field.substring(field.indexOf('.') + 1);
    }

    private synchronized void add(Entries other) {
        List<Entry> news = other.all().stream()
                .filter(entry -> entry.since() < firstSeen.getOrDefault(entry.definition(), Long.MAX_VALUE))
                .toList();
        if (news.isEmpty()) {
            return;
        }
        for (Entry entry : news) {
            firstSeen.merge(entry.definition(), entry.since(), Math::min);
            codeFirstSeen.merge(entry.definition().code(), entry.since(), Math::min);
        }
        forgetOldest();
        indexTypes();
        indexNotes();
        losses = firstSeen.keySet().stream()
                .filter(Definition::isLoss)
                .collect(Collectors.toMap(Definition::lostField, Definition::version, Math::max));
        verdicts.clear();
        // An entry that was dropped again for lack of room does not raise the revision, or two nodes would exchange it
        // forever.
        revision = revision + (news.stream().anyMatch(entry -> firstSeen.containsKey(entry.definition())) ? 1 : 0);
    }

    private void indexTypes() {
        List<Definition> all =
                firstSeen.keySet().stream().filter(Definition::isStoredTypes).toList();
        typesByPlace = all.stream().collect(Collectors.groupingBy(Definition::name));
        placesByTypes = all.stream().collect(Collectors.groupingBy(Definition::members, Collectors.counting()));
        typesWeight = all.stream().mapToLong(Definition::weight).sum();
    }

    private void indexNotes() {
        Map<String, Integer> latest = firstSeen.keySet().stream()
                .filter(Definition::isNote)
                .collect(Collectors.toMap(Definition::name, Definition::version, Math::max));
        firstSeen
                .keySet()
                .removeIf(each -> each.isNote() && each.version() <= latest.getOrDefault(each.name(), 0) - NOTES_KEPT);
        List<Definition> all = firstSeen.keySet().stream()
                .filter(Definition::isNote)
                .sorted(Comparator.comparingInt(Definition::version).thenComparing(byAge))
                .toList();
        notes = all.stream().collect(Collectors.groupingBy(Definition::name));
    }

    /** Returns the notes on a subject, from old to new. */
    synchronized List<Definition> notes(String subject) {
        return notes.getOrDefault(Definition.note(subject, 0, List.of()).name(), List.of());
    }

    /** Adds a note that is valid beside the others on its subject. */
    synchronized void addNote(String subject, String fact, long started) {
        add(new Entries(List.of(new Entry(Definition.note(subject, 0, List.of(fact)), started))));
    }

    /** Adds a note that follows the others on its subject, of which only the latest few are kept. */
    synchronized void replaceNote(String subject, List<String> facts, long started) {
        List<Definition> earlier = notes(subject);
        Definition note = Definition.note(
                subject, earlier.isEmpty() ? 1 : earlier.getLast().version() + 1, facts);
        if (!earlier.isEmpty() || notes.size() < NOTES_WEIGHT_MAX / NOTES_KEPT / note.weight()) {
            add(new Entries(List.of(new Entry(note, started))));
        }
    }

    /** Returns whether a jar has run in the cluster before any version of Muster checked the services' values. */
    synchronized boolean precedesChecks(long code) {
        return codeFirstSeen.getOrDefault(code, Long.MAX_VALUE) < firstSeen.getOrDefault(CHECKS, Long.MIN_VALUE);
    }

    /** Returns the definitions that other builds have under a name. */
    synchronized List<Definition> ofOtherBuilds(String name) {
        return firstSeen.keySet().stream()
                .filter(each -> each.name().equals(name) && !own.contains(each))
                .toList();
    }

    /**
     * Returns another build's class that has a JSON property, such as {@code Order.region}, as a requirement for nodes.
     * It is empty if the loss of the property was accepted, or if the property was removed before values were checked.
     */
    synchronized Optional<Definition> lastWith(String property) {
        return remembered("property " + property, () -> {
            List<Definition> builds = firstSeen.keySet().stream()
                    .filter(each -> each.name().equals(ownerOf(property)) && !isLossAccepted(property))
                    .sorted(byAge.reversed())
                    .toList();
            for (Definition each : builds) {
                if (!own.contains(each) && each.members().contains(memberOf(property))) {
                    return Optional.of(each.in(0));
                }
                if (precedesChecks(each.code())) {
                    break;
                }
            }
            return Optional.empty();
        });
    }

    /** Returns the records of all types that builds have written to the place that the record {@code place} names. */
    synchronized List<Definition> writtenTypes(Definition place) {
        return typesByPlace.getOrDefault(place.name(), List.of());
    }

    /** Records the types that this node writes to a place. Returns false if they are known, or if there is no room. */
    synchronized boolean addTypes(Definition types, long started) {
        if (firstSeen.containsKey(types)
                || typesWeight + types.weight() > TYPES_WEIGHT_MAX
                || placesByTypes.getOrDefault(types.members(), 0L) >= PLACES_PER_TYPE_MAX) {
            return false;
        }
        merge(new Entries(List.of(new Entry(types, started))));
        return true;
    }

    private void forgetOldest() {
        long excess = firstSeen.keySet().stream().mapToLong(Definition::weight).sum() - WEIGHT_MAX;
        if (excess <= 0) {
            return;
        }
        // Stored values outlive the build that has written them, so the records about them are forgotten last.
        Comparator<Definition> order = Comparator.comparing(
                        (Definition each) -> each.isStoredTypes() || each.isLoss() || each.isNote())
                .thenComparing(byAge);
        for (Definition oldest : firstSeen.keySet().stream().sorted(order).toList()) {
            if (excess > 0 && !own.contains(oldest)) {
                excess -= oldest.weight();
                firstSeen.remove(oldest);
            }
        }
        Set<Long> used = new HashSet<>();
        firstSeen.keySet().forEach(each -> used.add(each.code()));
        codeFirstSeen.keySet().retainAll(used);
    }

    synchronized Entries entries() {
        return new Entries(firstSeen.entrySet().stream()
                .map(each -> new Entry(each.getKey(), each.getValue()))
                .toList());
    }

    /** Returns a number that grows with each change, and is 0 for an empty history. */
    long revision() {
        return revision;
    }

    synchronized long latestTime() {
        return firstSeen.values().stream().mapToLong(Long::longValue).max().orElse(0);
    }

    /** Returns whether one of this node's definitions satisfies {@code need}, the requirement of some work. */
    synchronized boolean has(Definition need) {
        return own.stream().anyMatch(each -> each.covers(need));
    }

    /**
     * Returns a newer build's definition of the class that has the member {@code lost}, such as {@code Order.region},
     * which this node's class lacks.
     */
    synchronized Optional<Definition> newerWith(String lost) {
        return remembered("member " + lost, () -> {
            String owner = ownerOf(lost);
            String member = memberOf(lost);
            Optional<Definition> mine =
                    own.stream().filter(each -> each.name().equals(owner)).min(byAge);
            // The names of classes are not stored, so the newer build may also have renamed the class.
            return mine.flatMap(known -> newerThan(
                    known,
                    other -> other.members().contains(member)
                            && (other.name().equals(owner) || other.members().containsAll(known.members()))
                            && !has(other.in(0))));
        });
    }

    /** Returns a newer build's definition with a name. */
    synchronized Optional<Definition> newerNamed(String name) {
        return remembered(
                "name " + name, () -> newerThanAll(other -> other.name().equals(name)));
    }

    /** Returns a newer build's definition of anything that this node defines too. */
    synchronized Optional<Definition> newer() {
        return remembered("any", () -> {
            Set<String> names = new HashSet<>();
            own.forEach(each -> names.add(each.name()));
            return newerThanAll(other -> names.contains(other.name()));
        });
    }

    private Optional<Definition> newerThanAll(Predicate<Definition> wanted) {
        return own.stream().max(byAge).flatMap(youngest -> newerThan(youngest, wanted));
    }

    /**
     * Returns the newest definition that is newer than {@code known} and matches {@code wanted}, as a requirement for
     * nodes.
     */
    private Optional<Definition> newerThan(Definition known, Predicate<Definition> wanted) {
        return firstSeen.keySet().stream()
                .filter(other -> byAge.compare(other, known) > 0 && !own.contains(other) && wanted.test(other))
                // Skips a definition that this build satisfies too. Otherwise each node of this build would offer to
                // run the work, and then pass it on.
                .filter(other -> !(hasJarOf(other) && has(other.in(0))))
                .max(byAge)
                .map(this::asNeed);
    }

    /**
     * Turns a newer definition into a requirement for nodes. If this node has the same jar, or satisfies the
     * definition, the requirement omits that part, because it would not distinguish a node that can run the work.
     */
    private Definition asNeed(Definition newer) {
        if (hasJarOf(newer)) {
            return newer.in(0);
        }
        return has(newer.in(0)) ? new Definition(newer.code(), "", 0, List.of()) : newer;
    }

    private boolean hasJarOf(Definition other) {
        return own.stream().anyMatch(each -> each.code() == other.code());
    }

    private Optional<Definition> remembered(String question, Supplier<Optional<Definition>> answer) {
        if (verdicts.size() >= 1000) {
            verdicts.clear();
        }
        return verdicts.computeIfAbsent(question, _ -> answer.get());
    }
}

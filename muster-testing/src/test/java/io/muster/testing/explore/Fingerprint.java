package io.muster.testing.explore;

import io.muster.raft.Effects;
import io.muster.raft.Entry;
import io.muster.raft.Message;
import io.muster.raft.Payload;
import io.muster.raft.Replica;
import io.muster.raft.ReplicaConfig;
import io.muster.raft.ReplicationLimits;
import io.muster.raft.TermRuns;
import io.muster.raft.quorum.Electorate;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Renders the state that determines a replica's behaviour as text, so that replicas with equal text behave equally. It
 * reads all fields of the core by reflection, so new fields are included automatically and the core needs no hook. The
 * excluded fields are listed below with their reasons.
 */
final class Fingerprint {
    /** Types that are constant during a search, recorded elsewhere, or irrelevant. */
    private static final Set<String> TYPES_IGNORED = new TreeSet<>(Set.of(
            ReplicaConfig.class.getName(),
            ReplicationLimits.class.getName(),
            // members do not change in a search, and nothing is compacted
            Electorate.class.getName(),
            "io.muster.raft.Configurations",
            // equal to the log that the specimen keeps
            TermRuns.class.getName(),
            "io.muster.raft.LogTail",
            // Only determines timeouts, which do not elapse here, and round numbers, which are normalized.
            "io.muster.raft.SplitMix"));

    /**
     * The fields that do not affect a search, mostly timers. Time advances only in a campaign, which expires all of
     * them.
     */
    private static final Set<String> FIELDS_IGNORED = new TreeSet<>(Set.of(
            "ReplicaState.now",
            "ReplicaState.leaderContact",
            "ReplicaState.commitSavedAt",
            "ReplicaState.eagerRounds",
            // Always expired, because leases are disabled.
            "ReplicaState.withheldUntil",
            "Follower.deadline",
            "Candidate.deadline",
            "Leader.beatAt",
            // Heartbeat replies are omitted, so their round numbers do not matter.
            "Leader.round",
            "FollowerProgress.contact",
            // Request ids are normalized.
            "FollowerProgress.confirmedAt",
            "FollowerProgress.lostAt",
            "Pending.since",
            // Normalized in incoming and outgoing messages.
            "Candidate.round",
            "Replication.request"));

    /**
     * The fields that hold write sequence numbers. Only their order relative to the last durable write matters, because
     * a search syncs all pending writes at once.
     */
    private static final Set<String> SEQUENCES = new TreeSet<>(Set.of(
            "ReplicaState.termSequence",
            "Candidate.voteSequence",
            "Pending.sequence",
            "Held.sequence",
            "Effects.issued",
            "Effects.persisted"));

    private static final String HELD = "Effects.held";
    private static final String ACKNOWLEDGES = "AppendReply(y ";
    private static final String SAYS_NOTHING = "Nothing";

    private static final Map<Class<?>, List<Field>> FIELDS = new ConcurrentHashMap<>();

    private static final Map<Field, String> NAMES = new ConcurrentHashMap<>();

    private final StringBuilder text = new StringBuilder(512);
    private final IdentityHashMap<Object, Boolean> seen = new IdentityHashMap<>();
    private final long persisted;

    private Fingerprint(long persisted) {
        this.persisted = persisted;
    }

    static String of(Replica replica, Effects effects) {
        long persisted = number(effects, "persisted");
        Fingerprint print = new Fingerprint(persisted);
        print.walk(effects);
        print.walk(replica);
        return print.text.toString();
    }

    /** Returns the excluded names that no longer match a field of the core. */
    static List<String> stale() {
        Set<String> known = new TreeSet<>();
        for (Class<?> type : List.of(Replica.class, Effects.class)) {
            collect(type, known, new ArrayList<>());
        }
        List<String> stale = new ArrayList<>(FIELDS_IGNORED);
        stale.addAll(SEQUENCES);
        stale.removeAll(known);
        return stale;
    }

    private static void collect(Class<?> type, Set<String> names, List<Class<?>> done) {
        if (done.contains(type) || !type.getName().startsWith("io.muster.raft")) {
            return;
        }
        done.add(type);
        for (Class<?> permitted : type.isSealed() ? type.getPermittedSubclasses() : new Class<?>[0]) {
            collect(permitted, names, done);
        }
        for (Class<?> nested : type.getDeclaredClasses()) {
            collect(nested, names, done);
        }
        for (Field field : type.getDeclaredFields()) {
            names.add(name(field));
            collect(field.getType(), names, done);
            if (field.getGenericType() instanceof java.lang.reflect.ParameterizedType generic) {
                for (java.lang.reflect.Type each : generic.getActualTypeArguments()) {
                    if (each instanceof Class<?> argument) {
                        collect(argument, names, done);
                    }
                }
            }
        }
    }

    private static String name(Field field) {
        return NAMES.computeIfAbsent(field, of -> of.getDeclaringClass().getSimpleName() + "." + of.getName());
    }

    private static long number(Object from, String field) {
        for (Field each : fields(from.getClass())) {
            if (each.getName().equals(field)) {
                return (long) value(each, from);
            }
        }
        throw new IllegalStateException("no field " + field + " in " + from.getClass());
    }

    private static List<Field> fields(Class<?> type) {
        return FIELDS.computeIfAbsent(type, of -> {
            List<Field> found = new ArrayList<>();
            for (Field field : of.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !FIELDS_IGNORED.contains(name(field))) {
                    field.setAccessible(true);
                    found.add(field);
                }
            }
            found.sort(Comparator.comparing(Field::getName));
            return found;
        });
    }

    @SuppressWarnings("NullAway") // walk() accepts null
    private static Object value(Field field, Object of) {
        try {
            return field.get(of);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("cannot read " + field, e);
        }
    }

    private void walk(@org.jspecify.annotations.Nullable Object it) {
        switch (it) {
            case null -> text.append('-');
            case Number n -> text.append(n);
            case Boolean b -> text.append(b ? 'y' : 'n');
            case Enum<?> e -> text.append(e.name());
            case String s -> text.append(s);
            case Payload p -> text.append(Arrays.toString(p.toArray()));
            case Message.Vote vote -> // The round number is random; the term and the candidate identify the request.
                text.append("Vote")
                        .append(vote.to())
                        .append(vote.term())
                        .append(vote.pre())
                        .append(vote.last());
            case Message.AppendReply reply
            when !Canonical.teaches(reply) -> // The accepted flag comes first, to match ACKNOWLEDGES.
                text.append("AppendReply(")
                        .append(reply.accepted() ? 'y' : 'n')
                        .append(' ')
                        .append(reply.to())
                        .append(' ')
                        .append(reply.term())
                        .append(' ')
                        .append(reply.request())
                        .append(' ')
                        .append(reply.match())
                        .append(reply.hint());
            case Message message
            when Canonical.teaches(message) ->
                text.append("Lesson(").append(message.to()).append(' ').append(message.term());
            case Message message when Canonical.saysNothing(message) -> text.append(SAYS_NOTHING);
            case Entry entry ->
                text.append(entry.index()).append('@').append(entry.term()).append(entry.kind());
            case Record r -> record(r);
            case Collection<?> c -> all(c);
            case Map<?, ?> m -> {
                all(m.keySet());
                all(m.values());
            }
            case Object[] a -> all(Arrays.asList(a));
            default -> object(it);
        }
        text.append(' ');
    }

    private void all(Collection<?> elements) {
        text.append('[');
        elements.forEach(this::walk);
        text.append(']');
    }

    /**
     * Adds the held messages as a set. A search syncs all writes at once, so only the last acknowledgement is sent, and
     * the order and repetition of the other messages do not matter.
     */
    private void once(Collection<?> held) {
        int start = text.length();
        Set<String> texts = new TreeSet<>();
        String acknowledgement = "";
        for (Object each : held) {
            walk(each);
            String one = text.substring(start);
            text.setLength(start);
            if (one.contains(SAYS_NOTHING)) {
                continue;
            }
            if (one.contains(ACKNOWLEDGES)) {
                acknowledgement = one;
            } else {
                texts.add(one);
            }
        }
        texts.forEach(text::append);
        text.append(acknowledgement);
    }

    private void record(Record it) {
        text.append(it.getClass().getSimpleName()).append('(');
        for (Field field : fields(it.getClass())) {
            Object value = value(field, it);
            walk(SEQUENCES.contains(name(field)) ? relative((long) value) : value);
        }
        text.append(')');
    }

    private long relative(long sequence) {
        return sequence > persisted ? 1 : 0;
    }

    private void object(Object it) {
        if (TYPES_IGNORED.contains(it.getClass().getName())) {
            return;
        }
        if (!it.getClass().getName().startsWith("io.muster.raft")) {
            throw new IllegalStateException("a field of the core has a type that the fingerprint does not know: "
                    + it.getClass().getName());
        }
        if (seen.put(it, true) != null) {
            text.append('^');
            return;
        }
        text.append(it.getClass().getSimpleName()).append('{');
        for (Field field : fields(it.getClass())) {
            Object value = value(field, it);
            if (name(field).equals(HELD) && value instanceof Collection<?> held) {
                once(held);
            } else {
                walk(SEQUENCES.contains(name(field)) ? relative((long) value) : value);
            }
        }
        text.append('}');
    }
}

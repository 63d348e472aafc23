package io.muster.codec.shape;

import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.FieldKeeping;
import io.muster.codec.type.Losses;
import io.muster.codec.type.RemovedMembers;
import io.muster.platform.ClassCache;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The stored members that a class lacks, as after a rollback. Each object keeps them for as long as it lives, so that a
 * later build finds them again.
 *
 * <p>A switch with the mark for it begins to keep them. A state then holds each under its name with the prefix {@value
 * #MARK}. Every load keeps such a member, or gives it to the class that has it again, so the load of a snapshot needs
 * to know nothing of earlier switches. Only states hold kept members; arguments, results and events do not.
 *
 * <p>This class is thread-safe.
 */
public final class KeptMembers {
    /** The prefix of the stored name of a kept member. */
    public static final String MARK = "~";

    private static final ClassCache<KeptMembers> OF_CLASS = new ClassCache<>(_ -> new KeptMembers());

    private static final ScopedValue<Boolean> IN_STATE_DIGEST = ScopedValue.newInstance();

    private static final int SHARED_MAX = 64;

    /** The lists that have only empty values. Many objects keep the same one. */
    private final Map<List<Member>, List<Member>> shared = new ConcurrentHashMap<>();

    private final Map<Owner, List<Member>> byOwner = new ConcurrentHashMap<>();
    private final ReferenceQueue<Object> collected = new ReferenceQueue<>();
    // Spares the look-up for the classes that have never kept a member.
    private volatile boolean used;

    /** A member with its stored name, which has the {@link #MARK}, and its encoded value. */
    @SuppressWarnings("ArrayRecordComponent") // compared by its content
    public record Member(String name, byte[] value) {
        boolean isEmpty() {
            return Losses.skipsEmpty(new Unpacker(value));
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Member that && name.equals(that.name) && Arrays.equals(value, that.value);
        }

        @Override
        public int hashCode() {
            return 31 * name.hashCode() + Arrays.hashCode(value);
        }
    }

    /** A weak reference that is equal to the others to the same object. */
    private static final class Owner extends WeakReference<Object> {
        private final int hash;

        Owner(Object object, @Nullable ReferenceQueue<Object> queue) {
            super(object, queue);
            hash = System.identityHashCode(object);
        }

        @Override
        public int hashCode() {
            return hash;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            Object own = get();
            return other == this || (own != null && other instanceof Owner owner && owner.refersTo(own));
        }
    }

    private KeptMembers() {}

    /** Returns the table of a class. */
    public static KeptMembers of(Class<?> type) {
        return OF_CLASS.get(type);
    }

    /** Returns a stored name without the {@link #MARK}. */
    public static String unmarked(String stored) {
        return stored.startsWith(MARK) ? stored.substring(MARK.length()) : stored;
    }

    /**
     * Consumes the value of a stored member that a class lacks. Reports it to {@link Losses} unless it is empty,
     * dropped or kept already.
     *
     * @param stored the name under which the member is stored
     * @param name the name by which {@code removed} knows it
     * @param storable whether every encoding of the owner has a place for kept members
     * @return the member if the owner is to keep it
     */
    public static @Nullable Member take(
            Unpacker in, RemovedMembers removed, String stored, String name, boolean storable) {
        boolean marked = stored.startsWith(MARK);
        if (!in.exact() || removed.dropped().contains(name) || !(marked || Losses.areTolerated())) {
            removed.skip(in, name);
            return null;
        }
        long start = in.position();
        byte[] value = in.encodedValue();
        NoteReader notes = NoteReader.of(in);
        boolean alone = marked
                || (GraphReader.of(in) == null
                        && (notes == null || !notes.hasReferences(start, in.position()))
                        && !SharedValues.occurIn(value));
        boolean empty = Losses.skipsEmpty(new Unpacker(value));
        if (!(storable && alone)) {
            if (!empty) {
                Losses.add(Losses.ofLinked(removed.qualified(name)));
            }
            return null;
        }
        if (!marked && !empty) {
            Losses.add(removed.qualified(name));
        }
        return marked || FieldKeeping.begins(removed, stored, value, empty)
                ? new Member((MARK + unmarked(stored)).intern(), value)
                : null;
    }

    /** Returns the members that an object keeps. */
    public List<Member> get(Object owner) {
        if (!used) {
            return List.of();
        }
        for (Reference<?> gone = collected.poll(); gone != null; gone = collected.poll()) {
            byOwner.remove((Owner) gone);
        }
        return byOwner.getOrDefault(new Owner(owner, null), List.of());
    }

    /** Replaces the members that an object keeps. */
    public void set(Object owner, List<Member> members) {
        if (!members.isEmpty()) {
            used = true;
            byOwner.put(new Owner(owner, collected), share(List.copyOf(members)));
        } else if (used) {
            byOwner.remove(new Owner(owner, null));
        }
    }

    private List<Member> share(List<Member> members) {
        return shared.size() < SHARED_MAX && members.stream().allMatch(Member::isEmpty)
                ? shared.computeIfAbsent(members, first -> first)
                : shared.getOrDefault(members, members);
    }

    /** Computes the digest of a part of a state. Unlike the hash of an argument, it covers kept members. */
    public static long inStateDigest(LongSupplier digest) {
        return ScopedValue.where(IN_STATE_DIGEST, true).call(digest::getAsLong);
    }

    /** Returns what the members of an object add to the hash that is being computed. */
    long addedToHash(Object owner) {
        return used && IN_STATE_DIGEST.isBound() ? digest(owner) : 0;
    }

    /** Returns a hash of the members that an object keeps, which is 0 if there are none. */
    public long digest(Object owner) {
        long sum = 0;
        for (Member member : get(owner)) {
            sum += Digests.then(Digests.of(member.name), Digests.of(member.value));
        }
        return sum;
    }
}

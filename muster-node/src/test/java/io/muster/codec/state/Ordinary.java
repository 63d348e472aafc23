package io.muster.codec.state;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** A bean with a field for each way in which state can hold a mutable value. {@link OrdinaryCalls} changes it. */
@SuppressWarnings({"JavaUtilDate", "JdkObsolete", "NullAway"}) // the calls store dates and nulls, as applications do
final class Ordinary {
    enum Tier {
        FREE,
        PAID,
        STAFF
    }

    /** Equal only to itself. */
    static class User {
        final List<Integer> logins = new ArrayList<>();
        final List<Integer> history = Collections.unmodifiableList(logins);
        Collection<Integer> roles = List.of();
        Map<Integer, Integer> limits = new HashMap<>();
        int score;
    }

    static class Admin extends User {
        final Set<Integer> grants = new TreeSet<>(Comparator.reverseOrder());
    }

    static final class Owner extends Admin {
        AtomicLong shares = new AtomicLong(5);
    }

    /** Has no constructor without parameters, and copies its argument. */
    static final class Team {
        final User lead;
        Collection<Integer> rooms;

        Team(User lead, Collection<Integer> rooms) {
            this.lead = lead;
            this.rooms = rooms == null ? null : new ArrayList<>(rooms);
        }
    }

    sealed interface Event {}

    record Joined(User user, Collection<Integer> rooms) implements Event {}

    record Priced(BigDecimal amount, Duration period) implements Event {}

    static final class Recent extends LinkedHashMap<Integer, Integer> {
        private static final long serialVersionUID = 1L;

        Recent() {
            super(16, 0.75f, true);
        }

        @Override
        protected boolean removeEldestEntry(Map.Entry<Integer, Integer> eldest) {
            return size() > 5;
        }
    }

    // Objects
    final Map<Integer, User> byId = new TreeMap<>();
    final Map<Integer, User> byKey = new HashMap<>();
    final Deque<User> waiting = new ArrayDeque<>();
    final List<User> listed = new ArrayList<>();
    final List<User> listedView = Collections.unmodifiableList(listed);
    final User root = new User();
    final User[] seats = new User[3];
    final AtomicReference<User> last = new AtomicReference<>();
    final AtomicReferenceArray<User> slots = new AtomicReferenceArray<>(2);
    final List<Event> events = new ArrayList<>();
    final List<Map.Entry<Integer, User>> entries = new ArrayList<>();
    User current = root;
    Optional<User> chosen = Optional.empty();

    @Nullable
    Team team;

    // Collections that the constructor creates
    final List<Integer> numbers = new ArrayList<>(List.of(1, 2));
    final List<Integer> numbersView = Collections.unmodifiableList(numbers);
    final List<Integer> fixed = Arrays.asList(0, 0, 0);
    final List<Integer> constant = List.of(7);
    final Set<Integer> hashed = new HashSet<>();
    final Set<Integer> concurrent = ConcurrentHashMap.newKeySet();
    final Queue<Integer> heap = new PriorityQueue<>(Comparator.comparingInt(i -> i % 3));
    final Map<Integer, Integer> recent = new Recent();
    final Map<Integer, Integer> accessed = new LinkedHashMap<>(16, 0.75f, true);
    final Map<Integer, Integer> sorted = new TreeMap<>(Comparator.comparingInt(i -> i % 7));
    final Map<Integer, Integer> guarded = Collections.synchronizedMap(new HashMap<>());
    final Map<Integer, Integer> legacy = new Hashtable<>();
    final Set<Integer> sortedKeys = sorted.keySet();
    final Map<Tier, Set<Tier>> tiers = new EnumMap<>(Tier.class);
    final Set<Tier> open = EnumSet.noneOf(Tier.class);
    final Map<String, Object> json = new LinkedHashMap<>();

    // Collections that calls create
    final Map<Integer, Collection<Integer>> collections = new TreeMap<>();
    final Map<Integer, Map<Integer, Integer>> maps = new TreeMap<>();
    Collection<Integer> collection = new ArrayList<>();
    Map<Integer, Integer> map = new HashMap<>();

    @Nullable
    Collection<Integer> lateCollection;

    @Nullable
    Map<Integer, Integer> lateMap;

    // Other mutable values
    final Map<Integer, AtomicLong> counters = new TreeMap<>();
    final List<byte[]> blobs = new ArrayList<>();
    final List<int[]> rows = new ArrayList<>();
    final List<BitSet> masks = new ArrayList<>();
    final List<Date> dates = new ArrayList<>();
    final AtomicLong total = new AtomicLong();
    final AtomicInteger count = new AtomicInteger();
    final AtomicBoolean flag = new AtomicBoolean();
    final AtomicLongArray longs = new AtomicLongArray(2);
    final AtomicIntegerArray ints = new AtomicIntegerArray(2);
    final LongAdder hits = new LongAdder();
    final DoubleAdder sum = new DoubleAdder();
    final byte[] blob = new byte[2];
    final int[] row = new int[2];
    final BitSet mask = new BitSet();
    final Date date = new Date(0);
    final Duration timeout = Duration.ofSeconds(3);
}

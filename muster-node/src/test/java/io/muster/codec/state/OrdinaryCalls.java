package io.muster.codec.state;

import io.muster.LargeMap;
import io.muster.codec.state.Ordinary.Admin;
import io.muster.codec.state.Ordinary.Joined;
import io.muster.codec.state.Ordinary.Owner;
import io.muster.codec.state.Ordinary.Priced;
import io.muster.codec.state.Ordinary.Team;
import io.muster.codec.state.Ordinary.Tier;
import io.muster.codec.state.Ordinary.User;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.AbstractMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.Stack;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.Vector;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One random call on an {@link Ordinary} bean. The seed and the state of the bean determine it. */
@SuppressWarnings({"JavaUtilDate", "JdkObsolete", "NullAway", "ReferenceEquality", "UndefinedEquals"
}) // applications do all this
final class OrdinaryCalls {
    private final Ordinary bean;
    private final SplittableRandom random;

    private OrdinaryCalls(Ordinary bean, long seed) {
        this.bean = bean;
        this.random = new SplittableRandom(seed);
    }

    /** Makes a call, and returns its result or the class of its exception as text. */
    static String call(Ordinary bean, long seed) {
        try {
            return String.valueOf(new OrdinaryCalls(bean, seed).call());
        } catch (RuntimeException e) {
            return e.getClass().getName();
        }
    }

    private @Nullable Object call() {
        return switch (random.nextInt(9)) {
            case 0 -> storeUser(random.nextBoolean() ? user() : any(new User(), new Admin(), new Owner()));
            case 1 -> use(user());
            case 2 -> storeCollection(random.nextInt(3) == 0 ? wrapped(collection()) : wrapped(newCollection()));
            case 3 -> storeMap(random.nextInt(3) == 0 ? wrapped(map()) : wrapped(newMap()));
            case 4, 5 -> use(collection());
            case 6, 7 -> use(map());
            default -> useOtherValue();
        };
    }

    @SafeVarargs
    private <T> T any(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private <T> T anyOf(Collection<T> choices) {
        return new ArrayList<>(choices).get(random.nextInt(choices.size()));
    }

    @SafeVarargs
    private <T> T one(Supplier<T>... choices) {
        return choices[random.nextInt(choices.length)].get();
    }

    private boolean run(Runnable... choices) {
        any(choices).run();
        return true;
    }

    private int slot() {
        return random.nextInt(4);
    }

    private int number() {
        return random.nextInt(200);
    }

    private @Nullable Integer numberOrNull() {
        return random.nextInt(10) == 0 ? null : Integer.valueOf(number());
    }

    private User user() {
        return one(
                () -> bean.byId.get(slot()),
                () -> anyOf(bean.byKey.values()),
                bean.waiting::poll,
                () -> anyOf(bean.listedView),
                () -> any(bean.root, bean.current, bean.last.get(), bean.slots.get(0), any(bean.seats)),
                () -> ((Joined) anyOf(bean.events)).user(),
                () -> anyOf(bean.entries).getValue(),
                () -> bean.chosen.orElseThrow(),
                () -> bean.team.lead);
    }

    private boolean storeUser(User user) {
        return run(
                () -> bean.byId.put(slot(), user),
                () -> bean.byKey.put(number(), user),
                () -> bean.waiting.add(user),
                () -> bean.listed.add(user),
                () -> bean.seats[slot()] = user,
                () -> bean.last.set(user),
                () -> bean.slots.set(0, user),
                () -> bean.current = user,
                () -> bean.chosen = Optional.ofNullable(user),
                () -> bean.team = new Team(user, collection()),
                () -> bean.events.add(new Joined(user, collection())),
                () -> bean.events.add(
                        new Priced(BigDecimal.valueOf(number(), slot()), bean.timeout.plus(Duration.ZERO))),
                () -> bean.entries.add(new AbstractMap.SimpleEntry<>(slot(), user)),
                () -> bean.entries.add(new AbstractMap.SimpleImmutableEntry<>(slot(), user)),
                () -> bean.entries.add(Map.entry(slot(), user)));
    }

    private Object use(User user) {
        return this.<Object>one(
                () -> ++user.score,
                () -> user == user(),
                () -> bean.listed.remove(user),
                () -> bean.last.compareAndSet(user, bean.root),
                () -> anyOf(bean.entries).setValue(user) == null,
                () -> ((Owner) user).shares.incrementAndGet());
    }

    private Collection<Integer> newCollection() {
        List<Integer> content = random.ints(slot(), 0, 200).boxed().toList();
        Collection<Integer> empty = any(
                new ArrayList<>(),
                new LinkedList<>(),
                new Vector<>(),
                new Stack<>(),
                new CopyOnWriteArrayList<>(),
                new ArrayDeque<>(),
                new ConcurrentLinkedQueue<>(),
                new ConcurrentLinkedDeque<>(),
                new PriorityQueue<>(),
                new PriorityQueue<>(Comparator.reverseOrder()),
                new HashSet<>(),
                new LinkedHashSet<>(),
                new TreeSet<>(),
                new TreeSet<>(Comparator.reverseOrder()),
                new ConcurrentSkipListSet<>(),
                new CopyOnWriteArraySet<>(),
                ConcurrentHashMap.newKeySet());
        empty.addAll(content);
        return random.nextInt(3) > 0
                ? empty
                : any(
                        content,
                        List.copyOf(content),
                        // The order of a larger one differs between JVMs.
                        Set.of(number()),
                        new HashSet<>(content),
                        Arrays.asList(number(), null),
                        Stream.of(number(), null).toList(),
                        Collections.emptyList(),
                        Collections.emptySet(),
                        Collections.singleton(number()),
                        Collections.singletonList(numberOrNull()),
                        Collections.nCopies(slot(), number()));
    }

    private Collection<Integer> wrapped(Collection<Integer> plain) {
        return random.nextInt(4) > 0
                ? plain
                : one(
                        () -> Collections.unmodifiableCollection(plain),
                        () -> Collections.unmodifiableList((List<Integer>) plain),
                        () -> Collections.unmodifiableSet((Set<Integer>) plain),
                        () -> Collections.synchronizedList((List<Integer>) plain),
                        () -> Collections.synchronizedSet((Set<Integer>) plain));
    }

    private Collection<Integer> collection() {
        return one(
                () -> any(bean.numbers, bean.numbersView, bean.fixed, bean.constant),
                () -> any(bean.hashed, bean.concurrent, bean.heap, bean.sortedKeys),
                () -> any(bean.collection, bean.lateCollection),
                () -> bean.collections.get(slot()),
                () -> bean.collections.get(slot()),
                () -> this.<Collection<Integer>>one(
                        () -> user().logins,
                        () -> user().roles,
                        () -> user().history,
                        () -> ((Admin) user()).grants,
                        () -> bean.team.rooms,
                        () -> ((Joined) anyOf(bean.events)).rooms()));
    }

    private boolean storeCollection(Collection<Integer> value) {
        return run(
                () -> bean.collections.put(slot(), value),
                () -> bean.collections.put(slot(), value),
                () -> bean.collection = value,
                () -> bean.lateCollection = value,
                () -> user().roles = value,
                () -> bean.team.rooms = value);
    }

    private @Nullable Object use(Collection<Integer> values) {
        return this.<Object>one(
                () -> values.add(numberOrNull()),
                () -> values.add(number()),
                () -> values.addAll(random.ints(20, 0, 200).boxed().toList()),
                () -> values.contains(null),
                () -> values.remove(anyOf(values)),
                () -> values.removeIf(value -> value % 8 != 0),
                () -> run(values::clear),
                () -> ((List<Integer>) values).set(0, number()),
                () -> ((Queue<Integer>) values).poll(),
                () -> values.equals(collection()),
                () -> new ArrayList<>(values));
    }

    private Map<Integer, Integer> newMap() {
        Map<Integer, Integer> made = any(
                new HashMap<>(),
                new LinkedHashMap<>(),
                new LinkedHashMap<>(16, 0.75f, true),
                new TreeMap<>(),
                new TreeMap<>(Comparator.reverseOrder()),
                new Hashtable<>(),
                new LargeMap<>(),
                new ConcurrentHashMap<>(),
                new ConcurrentSkipListMap<>());
        IntStream.range(0, slot()).forEach(i -> made.put(number(), i));
        return random.nextInt(4) > 0
                ? made
                : any(
                        Map.of(number(), 0),
                        new HashMap<>(made),
                        Collections.emptyMap(),
                        Collections.singletonMap(number(), null));
    }

    private Map<Integer, Integer> wrapped(Map<Integer, Integer> plain) {
        return random.nextInt(4) > 0
                ? plain
                : any(Collections.unmodifiableMap(plain), Collections.synchronizedMap(plain));
    }

    private Map<Integer, Integer> map() {
        return one(
                () -> any(bean.recent, bean.accessed, bean.sorted, bean.guarded, bean.legacy),
                () -> any(bean.map, bean.lateMap),
                () -> bean.maps.get(slot()),
                () -> bean.maps.get(slot()),
                () -> user().limits);
    }

    private boolean storeMap(Map<Integer, Integer> value) {
        return run(
                () -> bean.maps.put(slot(), value),
                () -> bean.maps.put(slot(), value),
                () -> bean.map = value,
                () -> bean.lateMap = value,
                () -> user().limits = value);
    }

    private @Nullable Object use(Map<Integer, Integer> values) {
        return this.<Object>one(
                () -> values.put(numberOrNull(), numberOrNull()),
                () -> values.merge(number(), 1, Integer::sum),
                () -> run(() -> random.ints(20, 0, 200).forEach(key -> values.put(key, 0))),
                () -> run(() -> random.ints(7, 0, 200).forEach(key -> values.computeIfAbsent(key, absent -> 0))),
                () -> values.get(anyOf(values.keySet())),
                () -> values.containsKey(null),
                () -> values.keySet().removeIf(key -> key % 8 != 0),
                () -> run(values::clear),
                () -> new ArrayList<>(values.keySet()));
    }

    @SuppressWarnings("unchecked") // only such lists are stored
    private @Nullable Object useOtherValue() {
        return this.<Object>one(
                () -> bean.counters.put(slot(), any(new AtomicLong(), bean.total, bean.counters.get(slot()))),
                () -> any(bean.total, bean.counters.get(slot())).addAndGet(number()),
                () -> bean.blobs.add(one(() -> new byte[2], () -> bean.blob, () -> anyOf(bean.blobs))),
                () -> ++anyOf(bean.blobs)[0],
                () -> bean.rows.add(one(() -> new int[2], () -> bean.row, () -> anyOf(bean.rows))),
                () -> ++anyOf(bean.rows)[0],
                () -> bean.masks.add(one(BitSet::new, () -> bean.mask, () -> anyOf(bean.masks))),
                () -> run(() -> anyOf(bean.masks).flip(number())),
                () -> bean.dates.add(one(() -> new Date(1), () -> bean.date, () -> anyOf(bean.dates))),
                () -> run(() -> anyOf(bean.dates).setTime(number())),
                () -> bean.count.incrementAndGet() + bean.longs.incrementAndGet(0) + bean.ints.incrementAndGet(1),
                () -> run(bean.hits::increment, () -> bean.sum.add(0.1), () -> bean.flag.set(!bean.flag.get())),
                () -> bean.tiers.put(any(Tier.values()), any(bean.open, EnumSet.of(Tier.STAFF), Set.of(Tier.PAID))),
                () -> bean.tiers.get(any(Tier.values())).add(any(Tier.values())),
                () -> bean.json.put(
                        "k" + slot(),
                        any(number(), 1L, 0.5f, List.of(1), new ArrayList<>(), new TreeMap<>(), bean.json.get("k0"))),
                () -> ((List<Object>) bean.json.get("k" + slot())).add(number()),
                () -> ((Map<String, Object>) bean.json.get("k" + slot())).put("k" + number(), 1));
    }
}

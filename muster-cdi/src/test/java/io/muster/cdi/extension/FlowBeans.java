package io.muster.cdi.extension;

import io.muster.ApplyContext;
import io.muster.cdi.Deterministic;
import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import jakarta.inject.Inject;
import java.math.BigDecimal;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Beans for the data-flow checks. Each public method is one case. */
final class FlowBeans {
    private FlowBeans() {}

    enum Status {
        OPEN,
        PAID
    }

    record Order(String id, Status status, Instant placed, List<String> lines) {}

    record Timed(long nanos, int value) {}

    static class Account {
        long balance;
        List<String> notes = new ArrayList<>();
        transient int hash;

        void setBalance(long value) {
            balance = value;
        }

        Account copy() {
            Account copy = new Account();
            copy.balance = balance;
            copy.notes = notes;
            copy.notes = new ArrayList<>(copy.notes);
            return copy;
        }

        int cachedHash() {
            if (hash == 0) {
                hash = notes.hashCode();
            }
            return hash;
        }
    }

    sealed interface OrderId permits FixedId, RandomId {
        String text();
    }

    record FixedId(String text) implements OrderId {}

    record RandomId() implements OrderId {
        @Override
        public String text() {
            return Ids.next();
        }
    }

    static class Prices {
        BigDecimal of(String line) {
            return BigDecimal.valueOf(line.length());
        }
    }

    static class Ids {
        static String next() {
            return "o-" + random();
        }

        private static UUID random() {
            return UUID.randomUUID();
        }
    }

    static class Shop {
        static final System.Logger LOG = System.getLogger("shop");

        final TreeMap<String, Integer> counts = new TreeMap<>();
        final Map<String, Order> orders = new TreeMap<>();
        final Map<String, Account> accounts = new TreeMap<>();
        final Map<String, List<String>> tags = new TreeMap<>();
        final List<String> names = new ArrayList<>();
        int[] slots = new int[4];
        long[][] grid = new long[2][2];
        long total;

        static int fill(List<String> list) {
            list.add("x");
            return list.size();
        }
    }

    @Replicated
    public static class ChangingReads extends Shop {
        public int merge(String key) {
            return counts.merge(key, 1, Integer::sum);
        }

        @Read
        public boolean keyView(String key) {
            return counts.keySet().remove(key);
        }

        public boolean rangeView(String key) {
            return counts.headMap(key).values().removeIf(n -> n == 0);
        }

        public int iterator() {
            for (Iterator<String> each = names.iterator(); each.hasNext(); ) {
                if (each.next().isEmpty()) {
                    each.remove();
                }
            }
            return 0;
        }

        public int entry() {
            for (Map.Entry<String, Integer> each : counts.entrySet()) {
                each.setValue(0);
            }
            return 0;
        }

        public int array(int i) {
            return slots[i]++;
        }

        public long nestedArray() {
            return grid.clone()[0][1] += 2;
        }

        public int arraySort() {
            Arrays.sort(slots);
            return slots[0];
        }

        public int arrayCopy(int[] from) {
            System.arraycopy(from, 0, slots, 0, 1);
            return 0;
        }

        public int sort() {
            Collections.sort(names);
            return 0;
        }

        public int setter(String id) {
            accounts.get(id).setBalance(0);
            return 0;
        }

        public int elementOfCopy() {
            new ArrayList<>(accounts.values()).get(0).setBalance(1);
            return 0;
        }

        public boolean recordComponent(String id) {
            return orders.get(id).lines().add("x");
        }

        public int helper() {
            return fill(names);
        }

        public int lambda() {
            accounts.forEach((id, account) -> account.balance++);
            return 0;
        }

        public int captured(List<String> more) {
            List<String> own = names;
            more.forEach(name -> own.add(name));
            return 0;
        }

        public int methodReference(List<String> more) {
            more.forEach(names::add);
            return 0;
        }

        public int stream() {
            accounts.values().stream()
                    .filter(a -> a.balance > 0)
                    .map(a -> a.notes)
                    .forEach(List::clear);
            return 0;
        }

        public int collected() {
            accounts.values().stream().collect(Collectors.toList()).get(0).setBalance(2);
            return 0;
        }

        public int optional(String id) {
            Optional.ofNullable(accounts.get(id)).orElseThrow().setBalance(3);
            return 0;
        }

        public int lazyEntry(String id) {
            return tags.computeIfAbsent(id, key -> new ArrayList<>()).size();
        }

        public int callback() {
            withNames(list -> list.remove(0));
            return 0;
        }

        public int inHandler(String text) {
            try {
                return Integer.parseInt(text);
            } catch (NumberFormatException e) {
                names.add(text);
                return 0;
            }
        }

        public int inSwitch(String what) {
            return switch (what) {
                case "a", "b" -> 1;
                case "poll" -> counts.pollFirstEntry().getValue();
                default -> 0;
            };
        }

        private void withNames(Consumer<List<String>> action) {
            action.accept(names);
        }
    }

    @Replicated
    public static class Typical extends Shop {
        private final transient Map<String, Integer> cache = new TreeMap<>();
        private final transient Random seeded = new Random();

        @Inject
        Prices prices;

        @Inject
        @Deterministic
        Clock clock;

        @Inject
        @Deterministic
        RandomGenerator random;

        @Write
        public Order place(List<String> lines, ApplyContext context) {
            Objects.requireNonNull(lines);
            Order order = new Order(context.nextUuid().toString(), Status.OPEN, Instant.now(clock), List.copyOf(lines));
            orders.put(order.id(), order);
            total += lines.stream()
                    .map(prices::of)
                    .reduce(BigDecimal.ZERO, BigDecimal::add)
                    .longValue();
            counts.merge(LocalDate.ofInstant(context.time(), ZoneOffset.UTC).toString(), 1, Integer::sum);
            LOG.log(System.Logger.Level.INFO, () -> "placed " + order + " on " + Thread.currentThread());
            return order;
        }

        @Write
        public double draw(long seed) {
            Collections.shuffle(names, new Random(seed));
            seeded.setSeed(seed);
            return StrictMath.log(random.nextDouble()) + Math.sqrt(seeded.nextInt(9)) + Math.max(total << 2, -seed);
        }

        public List<String> sortedCopy() {
            List<String> copy = new ArrayList<>(names);
            copy.sort(Comparator.comparingInt(String::length));
            Collections.reverse(copy);
            copy.subList(0, 1).clear();
            fill(copy);
            return copy;
        }

        public List<String> reusedVariable() {
            List<String> list = names;
            if (list.isEmpty()) {
                list = new ArrayList<>(list);
                list.add("none");
            }
            return list;
        }

        public Map<String, Integer> mapCopy() {
            Map<String, Integer> copy = new TreeMap<>(counts);
            copy.keySet().removeIf(String::isEmpty);
            copy.entrySet().forEach(entry -> entry.setValue(1));
            counts.forEach(copy::put);
            return copy;
        }

        public Map<String, List<String>> deepCopy() {
            Map<String, List<String>> copy = new TreeMap<>(tags);
            copy.replaceAll((key, list) -> new ArrayList<>(list));
            copy.values().forEach(list -> list.add("x"));
            return copy;
        }

        public long[][] arrayCopies() {
            int[] sorted = slots.clone();
            Arrays.sort(sorted);
            long[][] copy = grid.clone();
            IntStream.range(0, 2).forEach(i -> copy[i] = Arrays.copyOf(grid[i], 2));
            copy[0][0] += sorted[0];
            return copy;
        }

        public Map<Status, List<Order>> grouped() {
            Map<Status, List<Order>> groups = new TreeMap<>();
            for (Order order : orders.values()) {
                groups.computeIfAbsent(order.status(), status -> new ArrayList<>())
                        .add(order);
            }
            orders.values().stream()
                    .collect(Collectors.groupingBy(Order::status))
                    .values()
                    .forEach(List::clear);
            return groups;
        }

        public List<String> accumulated() {
            List<String> all = tags.values().stream().collect(ArrayList::new, List::addAll, List::addAll);
            all.addAll(tags.values().stream().reduce(new ArrayList<>(), (sum, list) -> {
                sum.addAll(list);
                return sum;
            }));
            return all;
        }

        public long changedCopy(String id) {
            Account copy = accounts.get(id).copy();
            copy.setBalance(1);
            copy.notes.add("preview");
            return copy.balance;
        }

        public int transientCaches(String id) {
            return cache.computeIfAbsent(id, key -> accounts.get(key).cachedHash());
        }

        public String clockInRead(String id) {
            return id + Duration.between(orders.get(id).placed(), Instant.now());
        }

        public int recursive(int n) {
            return n == 0 ? names.size() : recursive(n - 1);
        }
    }
}

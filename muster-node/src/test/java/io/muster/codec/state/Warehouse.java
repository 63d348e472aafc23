package io.muster.codec.state;

import io.muster.LargeMap;
import io.muster.codec.msgpack.Packer;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A bean with the values that applications commonly store, which a {@link Changes} fills at random. */
@SuppressWarnings({"JavaUtilDate", "JdkObsolete", "NullAway"}) // applications store dates and nulls
final class Warehouse {
    sealed interface Payment {}

    enum Unpaid implements Payment {
        OPEN,
        WAIVED
    }

    record Cash(BigDecimal amount) implements Payment {}

    record Split(List<Line> lines, Line first) implements Payment {
        Split {
            if (!lines.contains(first)) {
                throw new IllegalArgumentException("not a line");
            }
        }
    }

    record Parcel(List<Line> lines) {
        @Override
        public List<Line> lines() {
            return Collections.unmodifiableList(lines);
        }
    }

    static class Line {
        String product;
        int count;
        double weight;
        boolean packed;
    }

    static final class Label {
        int number;

        Label(int number) {
            this.number = number;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Label label && label.number == number;
        }

        @Override
        public int hashCode() {
            return number;
        }
    }

    static final class Order {
        long number;
        LocalDate day;
        Date seen;
        byte[] signature;
        final BitSet flags = new BitSet();
        final AtomicLong views = new AtomicLong();
        Payment payment;
        Parcel parcel;
        Line[] gifts;
        Optional<Line> extra = Optional.empty();
        Collection<Line> lines = new ArrayList<>();
        Map<Integer, Line> slots = new HashMap<>();
    }

    static final class Archive {
        final Map<Long, Order> orders = new LinkedHashMap<>();
        final Map<Integer, String> names = new LargeMap<>();
    }

    /** Has cycles, so it is encoded at once. */
    static final class Route {
        Route next;
        Order order;
    }

    final Archive archive = new Archive();
    final Map<Long, Order> orders = new HashMap<>();
    final Map<Label, Map<Integer, Order>> labelled = new HashMap<>();
    final List<Collection<Line>> batches = new ArrayList<>();
    final List<String> journal = new ArrayList<>();
    final Route lane = new Route();
    Payment payment;

    /** Changes beans, and shares objects within and between them. */
    static final class Changes {
        private final SplittableRandom random;
        private final List<Line> lines = new ArrayList<>();
        private final List<Order> orders = new ArrayList<>();
        private final List<Collection<Line>> batches = new ArrayList<>();

        Changes(long seed) {
            random = new SplittableRandom(seed);
        }

        private <T> T oldOrNew(List<T> old, Supplier<T> maker) {
            if (!old.isEmpty() && random.nextInt(3) == 0) {
                return old.get(random.nextInt(old.size()));
            }
            old.add(maker.get());
            return old.getLast();
        }

        private Line line() {
            Line line = oldOrNew(lines, Line::new);
            line.product = random.nextBoolean() ? null : "p" + random.nextInt(9);
            line.count = random.nextInt();
            line.weight = random.nextGaussian();
            line.packed = random.nextBoolean();
            return line;
        }

        private Collection<Line> batch() {
            List<Line> some =
                    Stream.generate(this::line).limit(random.nextInt(4)).toList();
            return switch (random.nextInt(9)) {
                case 0 -> some;
                case 1 -> List.copyOf(some);
                case 2 -> new HashSet<>(some);
                case 3 -> new LinkedList<>(some);
                case 4 -> Arrays.asList(line(), null);
                case 5 -> Collections.unmodifiableList(new ArrayList<>(some));
                case 6 -> null;
                default -> new ArrayList<>(some);
            };
        }

        private <T> Map<Integer, T> map() {
            return switch (random.nextInt(7)) {
                case 0 -> new TreeMap<>();
                case 1 -> new TreeMap<>(Comparator.reverseOrder());
                case 2 -> new LinkedHashMap<>(16, 0.75f, random.nextBoolean());
                case 3 -> new ConcurrentHashMap<>();
                default -> new HashMap<>(8 << random.nextInt(3));
            };
        }

        private Payment payment() {
            Line first = line();
            return switch (random.nextInt(3)) {
                case 0 -> random.nextBoolean() ? Unpaid.OPEN : Unpaid.WAIVED;
                case 1 -> new Cash(BigDecimal.valueOf(random.nextInt(), 2));
                default -> new Split(List.of(line(), first), first);
            };
        }

        private Order order() {
            Order order = oldOrNew(orders, Order::new);
            order.number = random.nextLong();
            order.views.incrementAndGet();
            order.flags.flip(random.nextInt(99));
            order.seen = order.seen == null ? new Date(0) : order.seen;
            order.seen.setTime(random.nextInt());
            order.signature = order.signature == null ? new byte[random.nextInt(3)] : order.signature;
            Arrays.fill(order.signature, (byte) random.nextInt());
            switch (random.nextInt(7)) {
                case 0 -> order.day = LocalDate.ofEpochDay(random.nextInt(999));
                case 1 -> order.payment = payment();
                case 2 -> order.parcel = new Parcel(new ArrayList<>(List.of(line())));
                case 3 -> order.gifts = Arrays.copyOf(new Line[] {line()}, random.nextInt(3));
                case 4 -> order.extra = Optional.of(line());
                case 5 -> order.slots = map();
                default -> order.lines = oldOrNew(batches, this::batch);
            }
            order.slots.put(random.nextInt(99), line());
            return order;
        }

        void change(Warehouse bean) {
            for (int i = 0; i < 10; i++) {
                bean.orders.put(random.nextLong(30), order());
                bean.archive.orders.put(random.nextLong(9), order());
                bean.labelled
                        .computeIfAbsent(new Label(random.nextInt(9)), label -> map())
                        .put(i, order());
                bean.batches.add(oldOrNew(batches, this::batch));
            }
            for (int i = 0; i < Packer.DEFERRED_MIN / 2; i++) {
                bean.archive.names.put(random.nextInt(), "n");
                bean.journal.add("j");
            }
            bean.payment = payment();
            bean.lane.order = order();
            bean.lane.next = random.nextBoolean() ? bean.lane : new Route();
        }
    }
}

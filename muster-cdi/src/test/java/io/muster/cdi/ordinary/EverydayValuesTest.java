package io.muster.cdi.ordinary;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplicationFailedException;
import io.muster.cdi.CallOptions;
import io.muster.cdi.Cluster;
import io.muster.cdi.Container;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.codec.Codecs;
import io.muster.codec.Failure;
import io.muster.codec.FailureCodec;
import io.muster.testing.Sim;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.Stack;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares a bean whose values have everyday types with a plain instance, through a snapshot and a crash of all nodes.
 */
@Tag("slow")
@SuppressWarnings({"rawtypes", "JdkObsolete"}) // applications have such types
class EverydayValuesTest {
    interface Discount {}

    record Percent(int value) implements Discount {}

    enum Offer implements Discount {
        FREE
    }

    static class Order {
        final String customer;
        final List<Line> lines = new ArrayList<>();

        Order(String customer) {
            this.customer = customer;
        }

        @Override
        public String toString() {
            return getClass().getSimpleName() + " of " + customer
                    + lines.stream()
                            .map(line -> line.count + " " + equals(line.order))
                            .toList();
        }
    }

    static final class Gift extends Order {
        Gift() {
            super("a friend");
        }
    }

    static class Line {
        Order order;
        int count;

        Line(Order order, int count) {
            this.order = Objects.requireNonNull(order);
            this.count = count;
        }
    }

    record Slice<T>(List<T> items, Optional<T> first) {}

    static final class NoOrder extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    interface Checks {
        default void reject() {
            throw new NoOrder();
        }
    }

    static final class Rules implements Checks {}

    @ApplicationScoped
    public static class Shop {
        private final Map<String, Order> orders = Collections.synchronizedMap(new LinkedHashMap<>());
        private final Set<Discount> discounts = Collections.newSetFromMap(new LinkedHashMap<>());
        private final Stack<Line> latest = new Stack<>();
        private final Properties settings = new Properties(defaults());

        private static Properties defaults() {
            Properties defaults = new Properties();
            defaults.setProperty("currency", "EUR");
            return defaults;
        }

        @Replicated
        public Order open(Order order, Discount discount) {
            discounts.add(discount);
            orders.put(order.customer, order);
            return orders.computeIfAbsent("gift", key -> new Gift());
        }

        @Replicated
        public Line add(String customer, Line line) {
            line.order = Optional.ofNullable(orders.get(customer)).orElseThrow(NoOrder::new);
            line.order.lines.add(line);
            latest.forEach(earlier -> earlier.count++);
            return latest.push(line);
        }

        @Replicated
        public void configure(Properties changes) {
            if (changes.isEmpty()) {
                new Rules().reject();
            }
            IntStream.range(0, 100).forEach(i -> settings.setProperty("k" + i, changes.getProperty("value")));
            IntStream.range(12, 95).forEach(i -> settings.remove("k" + i));
        }

        public Properties settings() {
            return settings;
        }

        public Collection all() {
            return orders.values();
        }

        public Stream<Discount> discounts() {
            return discounts.stream();
        }

        public Map<String, Object> summary() {
            return new TreeMap<>(Map.of(
                    "day",
                    LocalDate.EPOCH,
                    "slice",
                    new Slice<>(List.copyOf(discounts), discounts.stream().findFirst())));
        }

        public List<?> tasks() {
            return List.<Runnable>of(() -> {});
        }

        public HealthCheckResponse health() {
            return HealthCheckResponse.named("shop")
                    .down()
                    .withData("orders", orders.size())
                    .build();
        }
    }

    private static String write(Shop shop, String customer, Discount discount) {
        Order order = new Order(customer);
        order.lines.add(new Line(order, 1));
        Line loose = new Line(order, 2);
        loose.order = null;
        Properties changes = new Properties();
        changes.setProperty("value", customer);
        shop.configure(changes);
        return shop.open(order, discount) + " " + shop.add(customer, loose).order;
    }

    private static String read(Shop shop) {
        return List.of(
                        shop.all(),
                        shop.discounts().toList(),
                        shop.settings(),
                        shop.settings().getProperty("currency"),
                        shop.summary(),
                        shop.health().getStatus(),
                        shop.health().getData())
                .toString();
    }

    @Test
    void theBeanAnswersAsAPlainInstance() {
        Shop plain = new Shop();
        try (Sim sim = Sim.open(1, 3, Shop.class)) {
            for (Discount discount : List.of(new Percent(5), Offer.FREE)) {
                assertEquals(
                        write(plain, "c" + discount, discount),
                        write(sim.bean(sim.leader(), Shop.class), "c" + discount, discount));
                sim.converge();
                sim.nodes()
                        .forEach(node -> sim.bean(node, Cluster.class)
                                .administration()
                                .snapshot("default", Duration.ofSeconds(20)));
                sim.nodes().forEach(sim::crash);
                sim.restartAll();
                sim.leader();
                sim.nodes().forEach(node -> assertEquals(read(plain), read(sim.bean(node, Shop.class))));
            }
        }
    }

    /** A repeated call has only the stored bytes once the replica that ran it has restarted. */
    @Test
    void aFailureThatNoMethodDeclaresIsRebuiltFromItsStoredBytes() {
        Codecs codecs = new Codecs(List.of());
        FailureCodec codec =
                codecs.allFailures(List.of(), "Shop.add").with(codecs.allFailures(List.of(NoOrder.class), "Shop.add"));
        Failure stored = codec.decode(codec.encode(new NoOrder()));
        assertInstanceOf(
                NoOrder.class, assertInstanceOf(Failure.Rebuilt.class, stored).exception());
    }

    @Test
    void failuresHaveTheirOwnClassOrOneOfTheApi() {
        try (Container container = Container.of(Shop.class)) {
            Shop shop = container.get(Shop.class);
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThrows(
                        NoOrder.class, () -> CallOptions.key("a").run(() -> shop.add("", new Line(new Order(""), 1))));
                assertThrows(NoOrder.class, () -> CallOptions.key("b").run(() -> shop.configure(new Properties())));
            }
            String message =
                    assertThrows(ApplicationFailedException.class, shop::tasks).getMessage();
            assertTrue(message.contains("the read failed") && message.contains("a lambda"), message);
        }
    }

    interface Fee {
        Fee NONE = () -> 0;

        int cents();
    }

    record Flat(int cents) implements Fee {}

    abstract static class Tax {
        static Tax none() {
            return new Tax() {};
        }
    }

    static final class Ranking {
        final Set<String> names = new TreeSet<>(Comparator.comparingInt(String::length));

        Ranking(String first) {
            names.add(first);
        }
    }

    @Replicated
    public static class Till {
        @Write
        public void set(Fee fee, Tax tax, Ranking ranking) {}
    }

    @Test
    void aTypeThatCouldFailLaterIsRefused() {
        String message = assertThrows(RuntimeException.class, () -> Container.of(Till.class))
                .getMessage();
        for (String expected : List.of(
                "Fee is not sealed, and a lambda in",
                "Tax is not sealed, and the anonymous class",
                "Ranking has no constructor")) {
            assertTrue(message.contains(expected), message);
        }
    }
}

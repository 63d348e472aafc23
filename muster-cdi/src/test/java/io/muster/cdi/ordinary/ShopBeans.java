package io.muster.cdi.ordinary;

import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.inject.Inject;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** The beans of a shop, which know no more of Muster than {@code @Replicated} and {@code @Write}. */
@SuppressWarnings("serial") // The exceptions are never serialized.
final class ShopBeans {
    private ShopBeans() {}

    static class OutOfStockException extends Exception {
        private final int missing;

        OutOfStockException(String sku, int wanted, int available) {
            super("Not enough of " + sku);
            this.missing = wanted - available;
        }

        int getMissing() {
            return missing;
        }
    }

    /** Thread-safe collections, and a checked exception with a computed field. */
    @Replicated
    @ApplicationScoped
    static class Inventory {
        private final Map<String, AtomicInteger> stock = new ConcurrentHashMap<>();

        @Write
        public int restock(String sku, int amount) {
            return stock.computeIfAbsent(sku, key -> new AtomicInteger()).addAndGet(amount);
        }

        @Write
        public int reserve(String sku, int amount) throws OutOfStockException {
            AtomicInteger level = stock.getOrDefault(sku, new AtomicInteger());
            if (level.get() < amount) {
                throw new OutOfStockException(sku, amount, level.get());
            }
            return level.addAndGet(-amount);
        }
    }

    static class Product {
        private Long id;
        private String name;

        Long getId() {
            return id;
        }

        void setId(Long id) {
            this.id = id;
        }

        String getName() {
            return name;
        }

        void setName(String name) {
            this.name = name;
        }
    }

    abstract static class AbstractRepository<T> {
        protected final Map<Long, T> entities = new LinkedHashMap<>();
        private final AtomicLong sequence = new AtomicLong(1);

        protected abstract void assignId(T entity, long id);

        @Write
        public T save(T entity) {
            long id = sequence.getAndIncrement();
            assignId(entity, id);
            entities.put(id, entity);
            return entity;
        }

        @Write
        public void delete(long id) {
            if (entities.remove(id) == null) {
                throw new NoSuchElementException("No entity " + id);
            }
        }

        public Optional<T> findById(long id) {
            return Optional.ofNullable(entities.get(id));
        }
    }

    /** A generic repository of JavaBeans. */
    @Replicated
    static class Products extends AbstractRepository<Product> {
        @Override
        protected void assignId(Product product, long id) {
            product.setId(id);
        }
    }

    /** Assigns the id to the caller's object, as {@code EntityManager.persist} does. */
    @Replicated
    static class Drafts {
        private final Map<Long, Product> drafts = new HashMap<>();
        private long lastId;

        @Write
        public void persist(Product draft) {
            draft.setId(++lastId);
            drafts.put(draft.getId(), draft);
        }
    }

    static class Order {
        final List<OrderLine> lines = new ArrayList<>();
        int discount;
    }

    static class OrderLine {
        Order order;
        int price;

        int total() {
            return price - order.discount;
        }
    }

    /** A parent and its children refer to each other, as entities do. */
    @Replicated
    static class Orders {
        private final Map<String, Order> orders = new HashMap<>();

        @Write
        public int addLine(String id, int price, int discount) {
            Order order = orders.computeIfAbsent(id, key -> new Order());
            OrderLine line = new OrderLine();
            line.order = order;
            line.price = price;
            order.lines.add(line);
            order.discount = discount;
            return order.lines.stream().mapToInt(OrderLine::total).sum();
        }
    }

    static class Customer {
        int points;

        int earn(int amount) {
            points += amount;
            return points;
        }
    }

    static class PremiumCustomer extends Customer {
        @Override
        int earn(int amount) {
            return super.earn(2 * amount);
        }
    }

    /** Stores a subclass under its superclass. */
    @Replicated
    static class Loyalty {
        private final Map<String, Customer> customers = new HashMap<>();

        @Write
        public int earn(String name, int amount) {
            return customers
                    .computeIfAbsent(name, key -> amount > 4 ? new PremiumCustomer() : new Customer())
                    .earn(amount);
        }
    }

    /** A getter creates what is missing. */
    @Replicated
    static class Carts {
        private final Map<String, List<String>> carts = new HashMap<>();

        public List<String> getCart(String user) {
            return carts.computeIfAbsent(user, key -> new ArrayList<>());
        }

        @Write
        public void add(String user, String item) {
            getCart(user).add(item);
        }
    }

    @ApplicationScoped
    static class PricingSettings {
        @Inject
        @ConfigProperty(name = "pricing.discount", defaultValue = "10")
        int discount;

        int getDiscount() {
            return discount;
        }
    }

    /** Takes a setting from a settings bean. */
    @Replicated
    static class Checkout {
        @Inject
        PricingSettings settings;

        private long revenue;

        @Write
        public long pay(int price) {
            revenue += price - settings.getDiscount();
            return revenue;
        }
    }

    /** Generates random ids. */
    @Replicated
    static class Vouchers {
        private final Map<String, Integer> values = new HashMap<>();

        @Write
        public String issue(int value) {
            String code = UUID.randomUUID().toString();
            values.put(code, value);
            return code;
        }
    }

    record Shipped(String order) {}

    /** Fires a CDI event. */
    @Replicated
    static class Shipments {
        @Inject
        Event<Shipped> shipped;

        private final List<String> orders = new ArrayList<>();

        @Write
        public void ship(String order) {
            orders.add(order);
            shipped.fire(new Shipped(order));
        }
    }

    /** Seeds its data at startup, and keeps a read-only view of it. */
    @Replicated
    static class TaxRates {
        private final Map<String, BigDecimal> rates = new LinkedHashMap<>();
        private final Map<String, BigDecimal> view = Collections.unmodifiableMap(rates);

        @PostConstruct
        void init() {
            rates.put("ada", new BigDecimal("0.25"));
            rates.put("bob", new BigDecimal("0.190"));
        }

        @Write
        public synchronized void set(String region, int percent) {
            if (percent < 3) {
                rates.remove(region);
            } else {
                rates.put(region, BigDecimal.valueOf(percent).divide(BigDecimal.valueOf(100), 3, RoundingMode.HALF_UP));
            }
        }

        public synchronized Map<String, BigDecimal> getRates() {
            return view;
        }
    }
}

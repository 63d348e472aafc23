package io.muster.lite;

import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Replicated;
import io.muster.service.lock.Held;
import io.muster.service.lock.Locks;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;

/** Callers that read a store and write to it. The name of each method that must be refused begins with "error". */
public final class SavingCallers {
    private SavingCallers() {}

    public record Cart(String owner, List<String> items, int version) {
        static Cart of(String owner) {
            return new Cart(owner, List.of(), 0);
        }

        Cart with(String item) {
            List<String> more = new ArrayList<>(items);
            more.add(item);
            return new Cart(owner, more, version + 1);
        }
    }

    public interface Repository<T> {
        Optional<T> find(String id);

        T save(T value);
    }

    @ApplicationScoped
    public static class Carts implements Repository<Cart> {
        private final Map<String, Cart> byOwner = new TreeMap<>();
        private final Map<String, Integer> counts = new TreeMap<>();
        private final List<String> pending = new ArrayList<>();

        @Override
        public Optional<Cart> find(String owner) {
            return Optional.ofNullable(byOwner.get(owner));
        }

        public List<Cart> pending() {
            return pending.stream().map(byOwner::get).toList();
        }

        public int count(String key) {
            return counts.getOrDefault(key, 0);
        }

        @Override
        @Replicated
        public Cart save(Cart cart) {
            byOwner.put(cart.owner(), cart);
            return cart;
        }

        @Replicated
        public boolean saveNext(Cart cart) {
            int stored = find(cart.owner()).map(Cart::version).orElse(0);
            if (cart.version() == stored + 1) {
                byOwner.put(cart.owner(), cart);
            }
            return cart.version() == stored + 1;
        }

        @Replicated
        public boolean delete(Cart cart) {
            return byOwner.remove(cart.owner()) != null;
        }

        @Replicated
        public void order(String owner) {
            byOwner.put(owner, Cart.of(owner));
            pending.add(owner);
        }

        @Replicated
        public void markMailed(String owner) {
            pending.remove(owner);
        }

        @Replicated
        public void setCount(String key, int count) {
            counts.put(key, count);
        }
    }

    public static class Form {
        String owner;
        List<String> items;
    }

    @ApplicationScoped
    public static class Refused {
        @Inject
        Repository<Cart> repository;

        @Inject
        Carts carts;

        public Cart errorFindsOrCreates(String owner) {
            return repository.find(owner).orElseGet(() -> repository.save(Cart.of(owner)));
        }

        public void errorWithInALambda(String owner, String item) {
            carts.find(owner).map(cart -> cart.with(item)).ifPresent(carts::save);
        }

        public void errorThroughATransferObject(String owner, String item) {
            Form form = load(owner);
            form.items.add(item);
            store(form);
        }

        private Form load(String owner) {
            Form form = new Form();
            form.owner = owner;
            form.items = new ArrayList<>(carts.find(owner).orElseThrow().items());
            return form;
        }

        private void store(Form form) {
            carts.save(new Cart(form.owner, form.items, 0));
        }

        public synchronized void errorCountsUnderAMonitor(String key) {
            carts.setCount(key, carts.count(key) + 1);
        }

        public boolean errorChecksItsOwnVersion(String owner, String item) {
            return carts.saveNext(carts.find(owner).orElseThrow().with(item));
        }
    }

    /** Its method is a write, so it may find, change and save. */
    @ApplicationScoped
    public static class Checkout {
        @Inject
        Carts carts;

        @Replicated
        public void add(String owner, String item) {
            carts.save(carts.find(owner).orElse(Cart.of(owner)).with(item));
        }
    }

    @ApplicationScoped
    public static class Accepted {
        private final Queue<String> mails = new ConcurrentLinkedQueue<>();

        @Inject
        Carts carts;

        @Inject
        Locks locks;

        public boolean savesAndFinds(String owner) {
            carts.save(Cart.of(owner));
            return carts.find(owner).isPresent();
        }

        public Cart savesOrFinds(String owner, boolean fresh) {
            return fresh ? carts.save(Cart.of(owner)) : carts.find(owner).orElseThrow();
        }

        public boolean deletes(String owner) {
            return carts.find(owner).map(carts::delete).orElse(false);
        }

        @SuppressWarnings("try")
        public void addsUnderAClusterLock(String owner, String item) throws InterruptedException, TimeoutException {
            try (Held held = locks.lock("Carts").acquire(Duration.ofSeconds(60))) {
                carts.save(carts.find(owner).orElse(Cart.of(owner)).with(item));
            }
        }

        public void mailsPending() {
            for (Cart cart : carts.pending()) {
                mails.add(cart.owner());
                carts.markMailed(cart.owner());
            }
        }

        public List<String> mails() {
            return List.copyOf(mails);
        }

        @DeterminismReviewed("MUSTER-1162: the write compares the versions")
        public boolean addsToAVersion(String owner, String item) {
            return carts.saveNext(carts.find(owner).orElse(Cart.of(owner)).with(item));
        }

        /** This loses counts, also without Muster. No signature tells it from a harmless look-up. */
        public void countsWithoutALock(String key) {
            carts.setCount(key, carts.count(key) + 1);
        }
    }
}

package io.muster.lite;

import static io.muster.lite.DeploymentMessages.assertEntry;
import static io.muster.lite.DeploymentMessages.assertNamesHold;
import static io.muster.lite.DeploymentMessages.deployBoth;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Replicated;
import io.muster.lite.SavingCallers.Accepted;
import io.muster.lite.SavingCallers.Cart;
import io.muster.lite.SavingCallers.Carts;
import io.muster.lite.SavingCallers.Checkout;
import io.muster.lite.SavingCallers.Refused;
import io.muster.lite.SavingCallers.Repository;
import io.muster.service.lock.Held;
import io.muster.service.lock.Locks;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A caller that reads a replicated bean and then saves to it is refused, unless a cluster lock covers both calls. */
@Tag("slow")
@SuppressWarnings("try")
class ReadThenWriteTest {
    @Test
    void oneMessageNamesTheMethodsOfAClassAndBothRemedies() throws IOException {
        List<String> found = assertNamesHold(Carts.class, Checkout.class, Refused.class, Accepted.class);
        assertEquals(1, found.size(), found::toString);
        String start = "MUSTER-1162 Refused.errorChecksItsOwnVersion";
        assertEntry(found, start, "one write of Carts, such as @Replicated public boolean errorChecks", "saveNext");
        assertEntry(found, start, "locks.lock(\"Carts\").acquire(", "saveNext");
    }

    public record Id(String value) {}

    public static class Note {
        String text = "";
    }

    public static class Folder {
        Note cover = new Note();
        List<String> tags = new ArrayList<>();
    }

    @ApplicationScoped
    public static class Folders implements Repository<Folder> {
        private final Map<Id, Folder> byId = new HashMap<>();
        private final List<Folder> waiting = new ArrayList<>();

        @Override
        public Optional<Folder> find(String id) {
            return Optional.ofNullable(byId.get(new Id(id)));
        }

        public Id first() {
            return byId.keySet().iterator().next();
        }

        @Override
        @Replicated
        public Folder save(Folder folder) {
            byId.put(new Id(folder.cover.text), folder);
            return folder;
        }

        @Replicated
        public Folder open(String id) {
            return byId.computeIfAbsent(new Id(id), any -> new Folder());
        }

        @Replicated
        public Folder take() {
            return waiting.removeFirst();
        }

        @Replicated
        public void rename(Id id, String text) {
            byId.get(id).cover.text = text;
        }

        @Replicated
        public void setCover(String id, Note cover) {
            byId.get(new Id(id)).cover = cover;
        }

        @Replicated
        public void setTags(String id, List<String> tags) {
            byId.get(new Id(id)).tags = tags;
        }

        @Replicated
        @DeterminismReviewed("MUSTER-1162: the first one wins")
        public void saveIfAbsent(String id, Folder folder) {
            byId.putIfAbsent(new Id(id), folder);
        }
    }

    @ApplicationScoped
    public static class Office {
        @Inject
        Repository<Folder> repository;

        @Inject
        Repository<Cart> carts;

        @Inject
        Folders folders;

        public void errorSavesAPart(String id) {
            Note cover = folders.find(id).orElseThrow().cover;
            cover.text = "new";
            folders.setCover(id, cover);
        }

        public void errorSavesACopyOfAList(String id) {
            List<String> tags = new ArrayList<>(folders.find(id).orElseThrow().tags);
            tags.add("new");
            folders.setTags(id, tags);
        }

        public void errorSavesWhatAWriteReturns(String id) {
            Folder changed = new Folder();
            changed.tags.addAll(folders.open(id).tags);
            folders.save(changed);
        }

        public void errorSavesItsOwnResult() {
            Folder saved = folders.save(new Folder());
            saved.tags.add("new");
            folders.save(saved);
        }

        public void replacesAPart(String id) {
            folders.find(id).ifPresent(any -> folders.setCover(id, new Note()));
        }

        public void passesAKey() {
            folders.rename(folders.first(), "new");
        }

        public void savesTwo() {
            folders.save(new Folder());
            folders.save(new Folder());
        }

        public void changesWhatItHasTaken() {
            Folder folder = folders.take();
            folder.tags.add("taken");
            folders.save(folder);
        }

        public void savesToAnotherBean(String id) {
            carts.find(id).ifPresent(cart -> repository.save(new Folder()));
        }

        public void callsAReviewedWrite(String id) {
            folders.saveIfAbsent(id, folders.find(id).orElseGet(Folder::new));
        }
    }

    @Test
    void aSaveTakesTheClassOrAPartOfAResultOfTheSameBean() {
        assertEquals(
                1, assertNamesHold(Folders.class, Carts.class, Office.class).size());
    }

    @ApplicationScoped
    public static class Counting {
        @Inject
        Carts carts;

        public void count(String key) {
            carts.setCount(key, carts.count(key) + 1);
        }

        public Optional<Cart> find(String owner) {
            return carts.find(owner);
        }

        public void save(Cart cart) {
            carts.save(cart);
        }

        /** Only a write and the holders of a cluster lock call it. */
        public void add(String owner) {
            carts.save(carts.find(owner).orElseThrow().with("tea"));
        }

        /** Only a write calls it. */
        public void addInWrite(String owner) {
            carts.save(carts.find(owner).orElseThrow().with("tea"));
        }
    }

    @ApplicationScoped
    public static class Till {
        @Inject
        Counting counting;

        @Replicated
        public void add(String owner) {
            counting.addInWrite(owner);
        }
    }

    @ApplicationScoped
    public static class Locking {
        private final Lock lock = new ReentrantLock();

        @Inject
        Carts carts;

        @Inject
        Counting counting;

        @Inject
        Locks locks;

        public void errorInABlock(String key) {
            synchronized (this) {
                carts.setCount(key, carts.count(key) + 1);
            }
        }

        public void errorUnderALocalLock(String key) {
            lock.lock();
            try {
                carts.setCount(key, carts.count(key) + 1);
            } finally {
                lock.unlock();
            }
        }

        public void errorAcrossOtherBeans(String owner) {
            counting.save(counting.find(owner).orElseThrow().with("tea"));
        }

        public void errorReadsBeforeTheLock(String owner) throws InterruptedException, TimeoutException {
            Cart cart = carts.find(owner).orElseThrow();
            locked(() -> carts.save(cart.with("tea")));
        }

        public void errorSavesAfterTheLock(String owner) throws InterruptedException, TimeoutException {
            Cart cart;
            try (Held held = locks.lock("Carts").acquire(Duration.ofSeconds(1))) {
                cart = carts.find(owner).orElseThrow();
            }
            carts.save(cart.with("tea"));
        }

        public void releasesItsMonitor(String key) {
            int count;
            synchronized (this) {
                count = carts.count(key);
            }
            carts.setCount(key, count);
        }

        public void locksInAHelper(String owner) throws InterruptedException, TimeoutException {
            locked(() -> carts.save(carts.find(owner).orElseThrow().with("tea")));
        }

        public void locksAroundAnotherBean(String owner) throws InterruptedException, TimeoutException {
            locked(() -> counting.add(owner));
        }

        public void takesASecondLock(String owner) throws InterruptedException, TimeoutException {
            try (Held held = locks.lock("Owner").acquire(Duration.ofSeconds(1))) {
                Cart cart = carts.find(owner).orElseThrow();
                locked(() -> {});
                carts.save(cart.with("tea"));
            }
        }

        private void locked(Runnable work) throws InterruptedException, TimeoutException {
            try (Held held = locks.lock("Carts").acquire(Duration.ofSeconds(1))) {
                work.run();
            }
        }
    }

    @Test
    void onlyAClusterLockAroundBothCallsOrAWriteMakesACallerSafe() {
        assertEquals(
                1,
                assertNamesHold(Carts.class, Counting.class, Till.class, Locking.class)
                        .size());
    }

    @ApplicationScoped
    public static class Serial {
        @Inject
        Counting counting;

        public synchronized void count(String key) {
            counting.count(key);
        }
    }

    @Test
    void aMonitorCountsForTheBeansThatItsMethodCalls() {
        List<String> found = deployBoth(Carts.class, Counting.class, Serial.class);
        assertEquals(1, found.size(), found::toString);
        assertTrue(found.getFirst().contains("Counting.count(String)"), found::toString);
    }

    public interface Service {
        void errorAdds(String owner);
    }

    public static class PlainService implements Service {
        private final Repository<Cart> carts;

        PlainService(Repository<Cart> carts) {
            this.carts = carts;
        }

        @Override
        public void errorAdds(String owner) {
            carts.save(carts.find(owner).orElseThrow().with("tea"));
        }
    }

    @ApplicationScoped
    public static class Wiring {
        @Produces
        Service service(Carts carts) {
            return new PlainService(carts);
        }
    }

    @Test
    void aClassThatAProducerCreatesIsACaller() throws IOException {
        assertEntry(deployBoth(Carts.class, Wiring.class), "MUSTER-1162 PlainService.errorAdds", "Carts", "save");
    }

    public static class Ticket {
        private static final AtomicInteger LAST = new AtomicInteger();

        final String number = "T" + LAST.incrementAndGet();
    }

    @ApplicationScoped
    public static class Numbering {
        private final AtomicInteger calls = new AtomicInteger();
        private int last;

        @Inject
        Carts carts;

        public void warningOfAField() {
            carts.save(Cart.of("cart " + ++last));
        }

        public void warningOfAStaticField() {
            carts.save(Cart.of(new Ticket().number));
        }

        public void onlyCounts(String owner) {
            calls.incrementAndGet();
            carts.save(Cart.of(owner));
        }
    }

    @Test
    void aNumberFromACounterOfOneNodeIsNoKey() {
        assertEquals(2, assertNamesHold(Carts.class, Numbering.class).size());
    }

    @ApplicationScoped
    public static class Flags {
        private final List<Consumer<String>> listeners = new ArrayList<>();

        @Replicated
        public void listen(Consumer<String> listener) {
            listeners.add(listener);
        }
    }

    @ApplicationScoped
    public static class Pricing {
        @Inject
        Flags flags;

        @PostConstruct
        void start() {
            flags.listen(name -> {});
        }
    }

    @Test
    void aListOfListenersGetsOneMessage() {
        List<String> found = deployBoth(Flags.class, Pricing.class);
        assertEquals(1, found.size(), found::toString);
        assertTrue(found.getFirst().contains("ApplyContext.publish"), found::toString);
    }

    @ApplicationScoped
    public static class Names {
        @Inject
        Carts carts;

        public synchronized String clean(String name) {
            return name.strip();
        }

        public synchronized int warningCounts(String name) {
            return carts.count(name);
        }
    }

    @ApplicationScoped
    public static class Guests {
        private final List<String> all = new ArrayList<>();

        @Inject
        Names names;

        @Replicated
        public void add(String name) {
            all.add(names.clean(name));
        }
    }

    @Test
    void aCallerMayNotHoldALockThatAWriteNeeds() {
        assertEquals(1, assertNamesHold(Carts.class, Names.class, Guests.class).size());
    }

    @ApplicationScoped
    public static class Clerk {
        @Inject
        Folders folders;

        public void errorReviews(String id) {
            decline(folders.find(id).orElseThrow());
        }

        public void errorPays(String id) {
            decline(folders.find(id).orElseThrow());
        }

        private void decline(Folder folder) {
            folder.cover.text = "declined";
        }

        public void changesWhatItHasTaken() {
            folders.take().tags.add("taken");
        }
    }

    @Test
    void aHelperThatChangesACopyGetsOneMessageAtItsLine() throws IOException {
        List<String> found = assertNamesHold(Folders.class, Clerk.class);
        assertEquals(1, found.size(), found::toString);
        assertEntry(found, "MUSTER-1134 Clerk.errorPays", "Make the change in a @Replicated method. If", "declined");
    }
}

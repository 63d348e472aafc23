package io.muster.lite;

import static io.muster.lite.StrictnessTest.heads;
import static io.muster.lite.StrictnessTest.messages;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.EventsMissed;
import io.muster.cdi.Job;
import io.muster.cdi.Replicated;
import io.muster.service.collection.ReplicatedCollections;
import io.muster.service.collection.ReplicatedCounter;
import io.muster.service.collection.ReplicatedList;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.collection.ReplicatedSet;
import io.muster.service.entity.Rpc;
import io.muster.service.job.Jobs;
import io.muster.testing.Sim;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every node observes the event of a write, so such an observer may neither write nor start work. */
@Tag("slow")
class WritingObserversTest {
    public interface Payment {}

    public record Paid(long cents) implements Payment {}

    public record Relayed(long cents) {}

    public record Local(long cents) {}

    public interface Account {
        @Rpc(persisted = true)
        void deposit(long cents);

        @Rpc
        long balance();
    }

    @ApplicationScoped
    public static class Till {
        @Inject
        ApplyContext context;

        @Replicated
        public void pay(long cents) {
            context.publish(new Paid(cents));
        }
    }

    @ApplicationScoped
    public static class Points {
        private long total;

        @Replicated
        public void credit(long points) {
            total += points;
        }

        public long total() {
            return total;
        }
    }

    @ApplicationScoped
    public static class Loyalty {
        @Inject
        Points points;

        @Job(name = "credit")
        public void credit(Long cents) {
            points.credit(cents);
        }
    }

    /** Names no replicated bean. */
    @ApplicationScoped
    public static class Starts {
        @Inject
        Jobs jobs;

        @Inject
        @Named("payments")
        ReplicatedCounter payments;

        Function<String, Account> accounts = name -> {
            throw new IllegalStateException(name);
        };

        void collection(@Observes Paid paid) {
            payments.increment();
        }

        void entity(@Observes Paid paid) {
            accounts.apply("ann").deposit(paid.cents());
        }

        void job(@Observes Paid paid) {
            jobs.enqueue(Mailer::send, "receipt");
        }

        void reads(@Observes Paid paid) {
            assertTrue(payments.get() <= accounts.apply("ann").balance());
        }
    }

    @ApplicationScoped
    public static class Mailer {
        @Job(name = "mail")
        public void send(String text) {}
    }

    @ApplicationScoped
    public static class Writes {
        @Inject
        Points points;

        @Inject
        Event<Relayed> relay;

        void direct(@Observes Paid paid) {
            points.credit(paid.cents());
        }

        void later(@ObservesAsync Payment payment, Loyalty loyalty) {
            ForkJoinPool.commonPool().execute(() -> loyalty.credit(1L));
        }

        void relays(@Observes Paid paid) {
            relay.fire(new Relayed(paid.cents()));
        }

        void relayed(@Observes Relayed event) {
            points.credit(event.cents());
        }
    }

    /** Uses replicated collections through the types of the JDK. */
    @ApplicationScoped
    public static class Aliases {
        @Inject
        @Named("counts")
        ReplicatedMap<String, Integer> counts;

        @Inject
        @Named("lines")
        ReplicatedList<String> lines;

        @Inject
        @Named("groups")
        ReplicatedMap<String, List<String>> groups;

        @Inject
        ReplicatedCollections collections;

        Map<String, Integer> held = Map.of();
        Map<String, Integer> cache = Map.of();
        List<Map.Entry<String, Integer>> entries = List.of();
        Map<String, Integer> wrapped = Map.of();
        Collection<String> keys = List.of();
        Collection<String> copiedKeys = List.of();

        @PostConstruct
        void init() {
            held = counts;
            wrapped = Collections.synchronizedMap(counts);
            keys = counts.keySet();
            copiedKeys = new ArrayList<>(counts.keySet());
            cache = new HashMap<>(counts);
            entries = new ArrayList<>(counts.entrySet());
        }

        void drain(@Observes Paid paid) {
            new LinkedBlockingQueue<>(List.of("paid")).drainTo(lines);
        }

        void wrapper(@Observes Paid paid) {
            wrapped.put("paid", 1);
        }

        void viewInField(@Observes Paid paid) {
            keys.remove("paid");
        }

        void field(@Observes Paid paid) {
            held.merge("paid", 1, Integer::sum);
        }

        void helper(@Observes Paid paid) {
            count(counts);
        }

        void lookup(@Observes Paid paid) {
            count(collections.map("other", String.class, Integer.class));
        }

        void parameter(@Observes Paid paid, @Named("payers") ReplicatedSet<String> payers) {
            Collection<String> all = payers;
            all.add("ann");
        }

        void reference(@Observes Paid paid) {
            List.of("paid").forEach(lines::add);
        }

        void utility(@Observes Paid paid) {
            Collections.addAll(lines, "paid");
        }

        void variable(@Observes Paid paid) {
            Map<String, Integer> map = counts;
            map.merge("paid", 1, Integer::sum);
        }

        void view(@Observes Paid paid) {
            counts.keySet().remove("paid");
        }

        void reads(@Observes Paid paid) {
            held.forEach(cache::put);
            for (Map.Entry<String, Integer> entry : held.entrySet()) {
                cache.put(entry.getKey(), entry.getValue());
            }
        }

        void changesCopies(@Observes Paid paid) {
            count(cache);
            count(new HashMap<>(counts));
            entries.clear();
            copiedKeys.clear();
            List<String> copy = new ArrayList<>(lines);
            Collections.addAll(copy, "paid");
            lines.forEach(copy::add);
            groups.getOrDefault("paid", copy).add("ann");
        }

        @DeterminismReviewed("MUSTER-1154: a repetition changes nothing")
        void acknowledged(@Observes Paid paid) {
            held.put("paid", 1);
        }

        private static void count(Map<String, Integer> map) {
            map.merge("paid", 1, Integer::sum);
        }
    }

    /** Keeps replicated collections in containers and lambdas. */
    @ApplicationScoped
    public static class Nested {
        @Inject
        @Named("counts")
        ReplicatedMap<String, Integer> counts;

        @Inject
        @Named("lines")
        ReplicatedList<String> lines;

        final Map<String, Map<String, Integer>> byName = new HashMap<>();
        final Map<String, Map<String, Integer>> opened = new HashMap<>();
        final Map<String, Map<String, Integer>> caches = new HashMap<>();
        List<Map<String, Integer>> all = List.of();
        Optional<List<String>> journal = Optional.empty();
        Supplier<Map<String, Integer>> current = Map::of;
        Consumer<String> append = line -> {};
        Map<String, Integer> assigned = Map.of();

        @PostConstruct
        void init() {
            Map<String, Integer> map = counts;
            List<String> list = lines;
            byName.put("counts", counts);
            caches.put("counts", new HashMap<>(counts));
            all = List.of(counts);
            journal = Optional.of(lines);
            current = () -> map;
            append = list::add;
        }

        public void open() {
            opened.put("counts", counts);
            assigned = counts;
        }

        void assignedLater(@Observes Paid paid) {
            assigned.clear();
        }

        void consumer(@Observes Paid paid) {
            append.accept("paid");
        }

        void filledLater(@Observes Paid paid) {
            opened.values().forEach(Map::clear);
        }

        void list(@Observes Paid paid) {
            all.getFirst().put("paid", 1);
        }

        void map(@Observes Paid paid) {
            byName.getOrDefault("counts", Map.of()).put("paid", 1);
        }

        void optional(@Observes Paid paid) {
            journal.ifPresent(each -> each.add("paid"));
        }

        void supplier(@Observes Paid paid) {
            current.get().put("paid", 1);
        }

        void changesOnlyContainers(@Observes Paid paid) {
            caches.getOrDefault("counts", Map.of()).putAll(current.get());
            byName.remove("counts");
            opened.clear();
        }
    }

    private static final Class<?>[] REFUSED = {
        Till.class, Points.class, Loyalty.class, Mailer.class, Aliases.class, Nested.class, Starts.class, Writes.class
    };

    private static List<String> refused(String severity) {
        return Stream.of(
                        "Aliases.drain",
                        "Aliases.field",
                        "Aliases.helper",
                        "Aliases.lookup",
                        "Aliases.parameter",
                        "Aliases.reference",
                        "Aliases.utility",
                        "Aliases.variable",
                        "Aliases.view",
                        "Aliases.viewInField",
                        "Aliases.wrapper",
                        "Nested.assignedLater",
                        "Nested.consumer",
                        "Nested.filledLater",
                        "Nested.list",
                        "Nested.map",
                        "Nested.optional",
                        "Nested.supplier",
                        "Starts.collection",
                        "Starts.entity",
                        "Starts.job",
                        "Writes.direct",
                        "Writes.later",
                        "Writes.relayed")
                .map(method -> severity + " MUSTER-1154 " + method)
                .toList();
    }

    @Test
    void anObserverThatWritesOrStartsWorkIsRefused() {
        assertEquals(refused("error"), heads("error", REFUSED));
        assertEquals(refused("warning"), heads("warn", REFUSED));
        for (String message : messages("error", REFUSED)) {
            assertTrue(message.contains("Till.pay") && message.contains("Move that to a @Job method"), message);
            assertTrue(message.contains("@DeterminismReviewed(\"MUSTER-1154: why\")"), message);
        }
    }

    @ApplicationScoped
    public static class Allowed {
        @Inject
        Points points;

        void reads(@Observes Paid paid) {
            assertTrue(points.total() >= 0);
        }

        void local(@Observes Local event) {
            points.credit(event.cents());
        }

        void qualified(@Observes @Named("refund") Paid paid) {
            points.credit(paid.cents());
        }

        void missed(@Observes EventsMissed event) {
            points.credit(0);
        }

        @DeterminismReviewed("MUSTER-1154: a repetition changes nothing")
        void acknowledged(@Observes Paid paid) {
            points.credit(0);
        }
    }

    @Test
    void otherObserversAreAllowed() {
        assertEquals(List.of(), messages("error", Till.class, Points.class, Allowed.class));
    }

    /** Follows the remedy for {@code Writes.direct}. */
    @ApplicationScoped
    public static class EnqueuingTill {
        @Inject
        Jobs jobs;

        @Replicated
        public void pay(long cents) {
            jobs.enqueue(Loyalty::credit, cents);
        }
    }

    @Test
    void aJobOfTheWriteCreditsOnce() {
        Class<?>[] beans = {EnqueuingTill.class, Points.class, Loyalty.class};
        assertEquals(List.of(), messages("error", beans));
        try (Sim sim = Sim.open(1, 3, beans)) {
            sim.bean("n1", EnqueuingTill.class).pay(100);
            sim.advance(Duration.ofSeconds(20));
            assertEquals(100, sim.bean("n2", Points.class).total());
        }
    }
}

package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.MusterException;
import io.muster.Sensitive;
import io.muster.ServiceException;
import io.muster.apply.handler.HandlerTraits;
import io.muster.cdi.ApplyBatch;
import io.muster.cdi.Cluster;
import io.muster.cdi.Container;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Job;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.inspect.History;
import io.muster.internal.NodeInternals;
import io.muster.service.job.Jobs;
import io.muster.testing.Sim;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The history of beans, and what their rewind leaves alone. */
@Tag("slow")
class RewoundBeansTest {
    private static final Duration WAIT = Duration.ofSeconds(20);
    private static final String GROUP = "default";
    private static final List<String> EFFECTS = new CopyOnWriteArrayList<>();

    public record Card(String holder, @Sensitive String number) {}

    @ApplicationScoped
    public static class Mailer {
        @Job
        public void send(String address) {
            EFFECTS.add("job");
        }

        void on(@Observes Card card) {
            EFFECTS.add("event");
        }
    }

    @ApplicationScoped
    public static class Clerk {
        @Inject
        Tally tally;

        public int count() {
            return tally.next();
        }
    }

    @Replicated
    public static class Tally {
        private int count;

        @Write
        public int next() {
            return ++count;
        }
    }

    @Replicated
    public static class Club {
        private final List<String> members = new ArrayList<>();

        @Inject
        Jobs jobs;

        @Inject
        Clerk clerk;

        @Write
        public void join(Card card, @Sensitive String pin, ApplyContext context) {
            jobs.enqueue(Mailer::send, card.holder());
            context.publish(card);
            members.add(card.holder() + clerk.count() + context.nextUuid() + context.time());
            if (card.holder().equals("fatal")) {
                throw new StackOverflowError();
            }
        }

        @Write
        public void leave(List<String> names) {
            members.removeAll(names);
        }

        public List<String> members() {
            return List.copyOf(members);
        }

        @ApplyBatch
        @DeterminismReviewed("MUSTER-1606: the test has no store to rebuild")
        void flush() {
            EFFECTS.add("hook");
        }
    }

    @Replicated
    @DeterminismReviewed("MUSTER-1601: each node rings")
    public static class Bell {
        @Inject
        Event<Card> event;

        @Write
        public void ring() {
            event.fire(new Card("", ""));
        }
    }

    private static History history(Cluster cluster) {
        return NodeInternals.of(cluster.telemetry()).replicas().history();
    }

    private static List<String> membersAt(History history, long index) {
        return history.rewind(
                GROUP,
                history.codeOf(GROUP),
                index,
                null,
                WAIT,
                past -> HandlerTraits.of(past.handler()).state().stateObjects().stream()
                        .filter(bean -> bean.instance() instanceof Club)
                        .flatMap(bean -> ((Club) bean.instance()).members().stream())
                        .toList());
    }

    private static History.WritePage search(History history, String method, String text, boolean oldest, long from) {
        return history.writes(
                GROUP,
                history.codeOf(GROUP),
                new History.Search("Club", method, text, null, Instant.MIN, Instant.MAX, oldest, from, 3),
                WAIT);
    }

    @Test
    void aRewindRepeatsTheStateAndNoEffect() {
        try (Sim sim = Sim.open(1, 3, Club.class, Mailer.class, Clerk.class, Tally.class)) {
            Club club = sim.bean("n1", Club.class);
            Cluster cluster = sim.bean("n1", Cluster.class);
            Map<Long, List<String>> live = new TreeMap<>();
            for (int i = 0; i < 6; i++) {
                club.join(new Card("ann", "4111"), "9876", null);
                List<String> members = club.members();
                live.put(cluster.glance().appliedIndex(), members);
            }
            club.leave(club.members());
            sim.advance(Duration.ofSeconds(1));
            assertTrue(EFFECTS.containsAll(List.of("job", "event", "hook")));
            EFFECTS.clear();
            live.forEach((index, members) -> assertEquals(members, membersAt(history(cluster), index)));
            sim.advance(WAIT);
            assertEquals(List.of(), EFFECTS);
            assertEquals(List.of(), club.members());
            assertEquals(7, sim.bean("n1", Tally.class).next());
        }
    }

    @Test
    void aWriteThatFiresAnEventItselfIsNotRewound() {
        try (Sim sim = Sim.open(1, 1, Bell.class, Mailer.class)) {
            sim.bean("n1", Bell.class).ring();
            String message = assertThrows(
                            ServiceException.class, () -> membersAt(history(sim.bean("n1", Cluster.class)), 1))
                    .getMessage();
            assertTrue(message.contains("Bell.ring calls Event.fire"), message);
        }
    }

    @Test
    void aSearchPagesAndNeverMatchesAMaskedValue() {
        try (Container container = Container.of(Club.class, Mailer.class, Clerk.class, Tally.class)) {
            Club club = container.get(Club.class);
            History history = history(container.get(Cluster.class));
            IntStream.range(0, 7).forEach(i -> club.join(new Card("ann" + i, "4111"), "9876", null));
            assertThrows(MusterException.class, () -> club.join(new Card("fatal", ""), "", null));
            club.leave(IntStream.range(0, 500).mapToObj(i -> "name" + i).toList());
            container.get(Tally.class).next();
            for (String masked : List.of("4111", "9876", "*")) {
                assertEquals(List.of(), search(history, "", masked, false, 0).writes());
            }
            assertEquals(
                    List.of("leave false", "join true", "join false"),
                    search(history, "", "", false, 0).writes().stream()
                            .map(each -> each.method() + " " + each.voided())
                            .toList());
            assertEquals(1, search(history, "leave", "", false, 0).writes().size());
            History.LoggedWrite leave =
                    search(history, "", "name499", false, 0).writes().getFirst();
            assertEquals(7, membersAt(history, leave.index()).size());
            for (boolean oldest : List.of(true, false)) {
                List<String> all = new ArrayList<>();
                long from = 0;
                do {
                    History.WritePage page = search(history, "join", "ann", oldest, from);
                    page.writes().forEach(each -> all.add(each.arguments().replaceAll("[^\\d*]", "")));
                    from = page.next();
                } while (from != 0);
                assertEquals(IntStream.range(0, 7).mapToObj(i -> i + "******").toList(), oldest ? all : all.reversed());
            }
        }
    }

    @Replicated
    public static class ReviewedBell {
        @Inject
        Event<Card> event;

        @Write
        @DeterminismReviewed("MUSTER-1601: each node rings")
        public void ring() {
            event.fire(new Card("", ""));
        }
    }

    @ApplicationScoped
    public static class Board {
        private final List<IntSupplier> readings = new ArrayList<>();

        public void show(IntSupplier reading) {
            readings.add(reading);
        }
    }

    @Replicated
    public static class Shown {
        @Inject
        Board board;

        private int count;

        @PostConstruct
        void register() {
            board.show(() -> count);
        }

        @Write
        public void add() {
            count++;
        }
    }

    @Replicated
    public static class Threaded {
        int count;

        @PostConstruct
        void start() {
            Thread.ofVirtual().start(() -> {});
        }

        @Write
        public void add() {
            count++;
        }
    }

    @Replicated
    public static class Seeded {
        private static final List<String> FIRST = List.of("a", "b");
        final List<String> names = new ArrayList<>();

        @PostConstruct
        void seed() {
            FIRST.forEach(name -> names.add(name));
        }

        @Write
        public void clear() {
            names.clear();
        }
    }

    @Test
    void reviewedEffectsAndThoseOfInitializersAreRefusedToo() {
        Map.of(ReviewedBell.class, "calls Event.fire", Shown.class, "Board.readings", Threaded.class, "calls Thread.")
                .forEach((bean, reason) -> {
                    try (Sim sim = Sim.open(1, 1, bean, Board.class)) {
                        String message = assertThrows(
                                        ServiceException.class,
                                        () -> membersAt(history(sim.bean("n1", Cluster.class)), 1),
                                        reason)
                                .getMessage();
                        assertTrue(message.contains(reason), message);
                    }
                });
        try (Sim sim = Sim.open(1, 1, Seeded.class)) {
            sim.bean("n1", Seeded.class).clear();
            Cluster cluster = sim.bean("n1", Cluster.class);
            assertEquals(List.of(), membersAt(history(cluster), cluster.glance().appliedIndex()));
        }
    }
}

package io.muster.cdi.extension;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Container;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.testing.Sim;
import io.smallrye.mutiny.Uni;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests writes and reads that return a {@code Uni}. */
@Tag("slow")
class UniResultsTest {
    static final class Full extends Exception {
        private static final long serialVersionUID = 1L;
    }

    @ApplicationScoped
    public static class Guests {
        private final List<String> guests = new ArrayList<>();

        @Replicated
        public Uni<Integer> add(String guest) {
            return Uni.createFrom().item(guest).invoke(name -> guests.add(name)).map(name -> guests.size());
        }

        @Replicated
        @Write(rollback = true)
        public Uni<Void> refuse(String guest) {
            return add(guest).chain(size -> Uni.createFrom().failure(new Full()));
        }

        public Uni<List<String>> sorted() {
            return all().<List<String>>map(ArrayList::new).invoke(copy -> copy.sort(null));
        }

        public Uni<List<String>> all() {
            return Uni.createFrom().item(() -> guests);
        }
    }

    @ApplicationScoped
    public static class Mistakes {
        private final List<String> guests = new ArrayList<>();
        private Instant last = Instant.EPOCH;

        @Replicated
        public Uni<Integer> late() {
            return Uni.createFrom().item(1).onItem().delayIt().by(Duration.ofSeconds(1));
        }

        @Replicated
        public Uni<Instant> stamp() {
            return Uni.createFrom().item(() -> Instant.now()).invoke(now -> last = now);
        }

        public Uni<Boolean> sneak() {
            return Uni.createFrom().item(() -> guests.add("at " + last));
        }

        public CompletionStage<Boolean> staged() {
            return CompletableFuture.completedStage(guests).thenApply(all -> all.add("x"));
        }

        public Uni<Boolean> pass() {
            return Uni.createFrom().item(guests).map(all -> all.add("x"));
        }
    }

    @ApplicationScoped
    public static class EagerDoor {
        @Inject
        Guests guests;

        public Uni<Integer> enter(Uni<Integer> check) {
            return check.replaceWith(guests.add("a"));
        }

        public Uni<Integer> recover(Uni<Integer> check) {
            return check.onFailure().recoverWithUni(guests.add("a").map(size -> -size));
        }
    }

    @ApplicationScoped
    public static class LazyDoor {
        @Inject
        Guests guests;

        public Uni<Integer> enter(Uni<Integer> check) {
            return check.chain(() -> guests.add("a"));
        }

        public Uni<Integer> recover(Uni<Integer> check) {
            return check.onFailure().recoverWithUni(() -> guests.add("a"));
        }

        public Uni<List<String>> list(Uni<Integer> check) {
            return check.replaceWith(guests.all());
        }
    }

    @ApplicationScoped
    public static class Waiting {
        static final CompletableFuture<Integer> LATER = new CompletableFuture<>();
        private int total;

        @Replicated
        @DeterminismReviewed("the test needs an incomplete result")
        public Uni<Integer> add() {
            return Uni.createFrom().completionStage(LATER).invoke(amount -> total += amount);
        }

        public int total() {
            return total;
        }
    }

    private static <T> T await(Uni<T> uni) {
        return uni.await().atMost(Duration.ofSeconds(30));
    }

    @Test
    void aWriteRunsOnceForAllSubscribers() {
        try (Sim sim = Sim.open(1, 3, Guests.class)) {
            Uni<Integer> added = sim.bean(sim.leader(), Guests.class).add("a");
            added.subscribe().with(size -> {}).cancel();
            assertEquals(1, sim.await(added.subscribeAsCompletionStage()));
            assertEquals(1, sim.await(added.subscribeAsCompletionStage()));
            assertEquals(2, sim.await(sim.bean("n2", Guests.class).add("b").subscribeAsCompletionStage()));
            assertEquals(
                    List.of("a", "b"),
                    sim.await(sim.bean("n3", Guests.class).all().subscribeAsCompletionStage()));
        }
    }

    @Test
    void aFailureKeepsItsClassAndRollsBack() {
        try (Container container = Container.with(Map.of("muster.checks.determinism", "error"), Guests.class)) {
            Guests guests = container.get(Guests.class);
            List<String> before = await(guests.all());
            assertEquals(1, await(guests.add("a")));
            assertEquals(
                    "full",
                    await(guests.refuse("b")
                            .replaceWith("added")
                            .onFailure(Full.class)
                            .recoverWithItem("full")));
            assertEquals(List.of("a"), await(guests.sorted()));
            assertEquals(List.of(), before);
        }
    }

    @Test
    void aWriteAsTheArgumentOfAnOperatorIsReportedAndTheRemedyWorks() {
        Map<String, String> strict = Map.of("muster.checks.determinism", "error");
        String problems = assertThrows(
                        RuntimeException.class,
                        () -> Container.with(strict, Guests.class, EagerDoor.class)
                                .close())
                .getMessage();
        for (String text : List.of("1151 EagerDoor.enter", "1151 EagerDoor.recover", "chain(() ->")) {
            assertTrue(problems.contains(text), problems);
        }
        try (Container container = Container.with(strict, Guests.class, LazyDoor.class)) {
            LazyDoor door = container.get(LazyDoor.class);
            assertThrows(
                    SecurityException.class,
                    () -> await(door.enter(Uni.createFrom().failure(new SecurityException()))));
            assertEquals(0, await(door.recover(Uni.createFrom().item(0))));
            assertEquals(1, await(door.enter(Uni.createFrom().item(0))));
        }
    }

    @Test
    void theLaterStepsOfAnIncompleteUniNeverRun() {
        try (Container container = Container.of(Waiting.class)) {
            Waiting waiting = container.get(Waiting.class);
            String failure = assertThrows(RuntimeException.class, () -> await(waiting.add()))
                    .getMessage();
            assertTrue(failure.contains("not complete"), failure);
            Waiting.LATER.complete(1);
            assertEquals(0, waiting.total());
        }
    }

    @Test
    void theDeploymentChecksThePipeline() {
        String problems = assertThrows(
                        RuntimeException.class,
                        () -> Container.with(Map.of("muster.checks.determinism", "error"), Mistakes.class)
                                .close())
                .getMessage();
        for (String method : List.of("late", "stamp", "sneak", "pass", "staged")) {
            assertTrue(problems.contains("Mistakes." + method), method + " in " + problems);
        }
    }
}

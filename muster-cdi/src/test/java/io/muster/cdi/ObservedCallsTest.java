package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Iterables;
import io.muster.cdi.service.ServiceRuntime;
import io.muster.service.internal.problems.ProblemMonitor;
import io.muster.testing.Sim;
import io.muster.testing.proxy.FreePort;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mistakes that the analysis misses are found when they happen, except in production. */
@Tag("slow")
class ObservedCallsTest {
    private static final Map<String, String> WARN = Map.of("muster.checks.determinism", "warn");

    public static class Game {
        int moves;
    }

    public record Price(int cents) {
        public Price {
            cents += 10;
        }
    }

    @ApplicationScoped
    public static class Games {
        private final List<Game> games = new ArrayList<>(List.of(new Game(), new Game()));
        private final List<Price> prices = new ArrayList<>();

        @Replicated
        public Game save(Game game) {
            games.set(0, game);
            return game;
        }

        @Replicated
        public void setMoves(int moves) {
            games.getFirst().moves = moves;
        }

        @Replicated
        public void price(int cents) {
            prices.add(new Price(cents));
        }

        public List<Game> all() {
            return new ArrayList<>(games);
        }

        public int peek() {
            return ++Iterables.getLast(games).moves;
        }
    }

    @Test
    void eachMistakeIsListedWithItsMethod() {
        try (Container container = Container.with(WARN, Games.class)) {
            makeMistakes(container.get(Games.class));
            String listed = problems(container);
            for (String text : List.of(
                    "MUSTER-1120 Games.peek(): is a read and has changed Games.games",
                    "MUSTER-1137 Games.price(int): has left a state that has another value in Price.cents",
                    "MUSTER-1134 Games.all()",
                    "MUSTER-1134 Games.save(Game)",
                    "ObservedCallsTest.makeMistakes")) {
                assertTrue(listed.contains(text), listed);
            }
        }
    }

    @ApplicationScoped
    public static class Leaking {
        static final Map<String, Runnable> HOOKS = new ConcurrentHashMap<>();

        private final List<Game> games = new ArrayList<>(List.of(new Game()));

        @PostConstruct
        void leak() {
            // The analysis does not follow an element through this helper.
            Game game = Iterables.getLast(games);
            HOOKS.put("move", () -> game.moves++);
        }

        @Replicated
        public void add() {
            games.add(new Game());
        }

        @Replicated
        public void addAndFail() {
            add();
            Integer.parseInt("no number");
        }

        public int size() {
            return games.size();
        }
    }

    @Test
    void aChangeBetweenTwoCallsIsListedAndFailsATest() {
        try (Warnings warnings = new Warnings();
                Container container = Container.with(WARN, Leaking.class)) {
            Leaking bean = container.get(Leaking.class);
            bean.add();
            assertThrows(NumberFormatException.class, bean::addAndFail);
            assertEquals(3, bean.size());
            bean.add();
            assertEquals(List.of(), warnings.with("MUSTER-1147"));
            Leaking.HOOKS.get("move").run();
            bean.add();
            assertEquals(5, bean.size());
            assertTrue(problems(container).contains("MUSTER-1147 Leaking.games: has changed between two calls"));
        }
        try (Container container = Container.of(Leaking.class)) {
            Leaking bean = container.get(Leaking.class);
            assertEquals(1, bean.size());
            Leaking.HOOKS.get("move").run();
            assertTrue(assertThrows(IllegalStateException.class, bean::size)
                    .getMessage()
                    .startsWith("MUSTER-1147"));
        }
    }

    @Test
    void productionObservesNothing(@TempDir Path data) {
        try (FreePort port = FreePort.lease();
                Container container = Container.with(
                        Map.of(
                                "muster.preset",
                                "production",
                                "muster.data.dir",
                                data.toString(),
                                "muster.node.port",
                                "" + port.number()),
                        Games.class)) {
            makeMistakes(container.get(Games.class));
            assertFalse(problems(container).contains("MUSTER-11"), () -> problems(container));
        }
    }

    @Test
    void savedChangesAndOwnCopiesAreNoFinding() {
        try (Container container = Container.of(Games.class)) {
            Games games = container.get(Games.class);
            Game game = games.all().getFirst();
            game.moves = 3;
            games.all().clear();
            games.save(game);
            game.moves = 4;
            games.setMoves(game.moves);
            assertFalse(problems(container).contains("MUSTER-11"), () -> problems(container));
        }
    }

    @Test
    void aTestFailsAtTheNextCall() {
        try (Container container = Container.of(Games.class)) {
            Games games = container.get(Games.class);
            assertTrue(assertThrows(IllegalStateException.class, games::peek)
                    .getMessage()
                    .startsWith("MUSTER-1120"));
            CompletableFuture.runAsync(() -> games.all().getFirst().moves++).join();
            assertTrue(assertThrows(IllegalStateException.class, games::all)
                    .getMessage()
                    .startsWith("MUSTER-1134"));
        }
    }

    @Test
    void aSimulationFailsAtItsEndAlsoAfterACrash() {
        Sim sim = Sim.open(1, 1, Games.class);
        sim.bean(sim.leader(), Games.class).all().getFirst().moves++;
        sim.crash("n1");
        sim.restartAll();
        assertTrue(assertThrows(AssertionError.class, sim::close).getMessage().startsWith("MUSTER-1134 Games.all()"));
    }

    private static void makeMistakes(Games games) {
        games.peek();
        games.price(5);
        games.save(new Game()).moves++;
        games.all().getFirst().moves++;
    }

    private static String problems(Container container) {
        return container
                .get(ServiceRuntime.class)
                .services()
                .unwrap(ProblemMonitor.class)
                .view()
                .problems()
                .toString();
    }
}

package io.muster.node.divergence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.node.divergence.ComparisonRounds.Facts;
import io.muster.node.divergence.ComparisonRounds.Replicas;
import io.muster.node.divergence.ComparisonRounds.Size;
import io.muster.node.divergence.ComparisonRounds.Step;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the rounds of a large state, and their two tables in the package comment. */
class ComparisonRoundsTest {
    private static final long SECOND = 1_000_000_000L;
    private static final List<Long> PEERS = List.of(2L, 3L);
    private static final Replicas LEADER = new Replicas(true, PEERS, PEERS, false, false);
    private static final Replicas FOLLOWER = new Replicas(false, PEERS, PEERS, false, false);

    /** The events that lead to each state. */
    private static final Map<String, String> PATHS = Map.of(
            "IDLE", "Tick",
            "ANNOUNCED", "Need",
            "NOTICED", "Notice",
            "OVERTAKEN", "Need Marker",
            "REGULAR", "Follows",
            "SKIPPED", "Leads",
            "OVERDUE", "Outvoted",
            "RESIGNED", "Outvoted Deposed");

    private ComparisonRounds rounds = create();
    private long now;

    private static ComparisonRounds create() {
        ComparisonRounds created = new ComparisonRounds(true, 0);
        created.update(facts(false));
        return created;
    }

    private static Facts facts(boolean doubted) {
        return new Facts(Size.LARGE, 0, 0, false, doubted, Set.of(), Set.of(), Set.of());
    }

    private Step tick(Replicas replicas, boolean doubted) {
        rounds.update(facts(doubted));
        now += SECOND;
        return rounds.next(replicas, now);
    }

    private void cause(String event) {
        switch (event) {
            case "Tick", "Deposed" -> tick(FOLLOWER, false);
            case "Need" -> tick(FOLLOWER, true);
            case "Suspect" -> tick(LEADER, true);
            case "Notice" -> rounds.onNotice(false, now);
            case "Marker", "Follows" -> rounds.onMarker(false, false);
            case "Leads" -> rounds.onMarker(true, false);
            case "Outvoted" -> rounds.onMarker(true, true);
            default -> throw new IllegalArgumentException(event);
        }
    }

    private void assertTable(String title, Enum<?>[] states, Supplier<Enum<?>> current) throws IOException {
        List<List<String>> documented = PackageTables.read(title);
        List<String> header = documented.getFirst();
        List<List<String>> actual = new ArrayList<>(List.of(header));
        for (Enum<?> state : states) {
            List<String> row = new ArrayList<>(List.of(state.name()));
            for (String event : header.subList(1, header.size())) {
                rounds = create();
                Stream.of(PATHS.get(state.name()).split(" ", -1)).forEach(this::cause);
                assertEquals(state, current.get());
                cause(event);
                row.add(current.get().equals(state) ? "-" : current.get().name());
            }
            actual.add(row);
        }
        assertEquals(documented, actual);
    }

    @Test
    void everyEventLeadsToTheDocumentedStage() throws IOException {
        assertTable("Stage", Round.Stage.values(), () -> rounds.stage());
    }

    @Test
    void everyEventLeadsToTheDocumentedParticipation() throws IOException {
        assertTable("Part", Participation.values(), () -> rounds.participation());
    }

    @Test
    void anOutvotedLeaderLeavesOutOnlyOneRound() {
        assertFalse(rounds.onMarker(true, false));
        assertFalse(rounds.onMarker(true, true));
        assertTrue(rounds.onMarker(true, true));
    }

    @Test
    void aSuspectedLeaderLetsItsFollowersHashAndThenTransfersLeadership() {
        for (long successor : PEERS) {
            assertEquals(Step.URGENT_NOTICE, tick(LEADER, true));
            assertEquals(Step.NONE, rounds.next(LEADER, now), "the notice must arrive first");
            assertEquals(Step.MARKER, tick(LEADER, true));
            assertFalse(rounds.onMarker(true, false));
            assertEquals(Step.TRANSFER, tick(LEADER, true));
            assertEquals(successor, rounds.successor());
        }
    }

    @Test
    void aNoticeExpires() {
        rounds.onNotice(false, 0);
        assertTrue(rounds.isNoticed(3 * SECOND - 1));
        assertFalse(rounds.isNoticed(3 * SECOND));
    }

    @Test
    void aCopyWaitsForAComparisonThatAlsoCoversTheNextSnapshots() {
        assertFalse(rounds.clears(10, 3, now));
        assertEquals(Step.URGENT_NOTICE, tick(LEADER, false));
        assertTrue(rounds.onMarker(true, false), "the receiver has no state, so the leader must hash");
        rounds.onCleared(10, now);
        assertTrue(rounds.clears(20, 3, now + 4 * SECOND));
        assertFalse(rounds.clears(30, 3, now + 5 * SECOND));
    }

    @Test
    void aCopyPassesIfNoComparisonSucceedsInTime() {
        while (now <= 30 * SECOND) {
            assertFalse(rounds.clears(10, 3, now));
            tick(LEADER, false);
        }
        assertTrue(rounds.clears(10, 3, now));
    }

    @Test
    void thePausesDoubleWhileADifferenceLasts() {
        List<Long> seconds = new ArrayList<>();
        while (now < 60 * SECOND) {
            if (tick(FOLLOWER, true) == Step.URGENT_NOTICE) {
                seconds.add(now / SECOND);
                rounds.onMarker(false, false);
            }
        }
        assertEquals(List.of(1L, 3L, 5L, 7L, 9L, 11L, 13L, 15L, 17L, 19L, 23L, 31L, 47L), seconds);
    }
}

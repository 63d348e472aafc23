package io.muster.service.internal.problems;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ProblemChangesTest {
    private static final Problem FAILED = ProblemKind.FAILED_WORK.inCluster("order", "declined", 2, "a value");
    private static final Problem ABSENT = ProblemKind.NODE_ABSENT.onNode("n3", "", "n2 does not reach it");

    private final ProblemChanges changes = new ProblemChanges("n2", Duration.ofNanos(10));
    private Set<String> posters = Set.of("n2");

    private List<String> at(long now, Problem... problems) {
        return changes.update(new ProblemMonitor.View(List.of(problems), posters), now, problem -> false).stream()
                .map(change -> (change.solved() ? "-" : "+")
                        + change.problem().kind()
                        + change.problem().example())
                .toList();
    }

    @Test
    void aProblemIsPostedOnceItLastsAndSolvedOnceItStaysAway() {
        assertEquals(List.of(), at(0, FAILED, ABSENT));
        assertEquals(List.of(), at(5, FAILED));
        assertEquals(List.of("+failed-work"), at(10, FAILED, ABSENT));
        assertEquals(List.of(), at(15));
        assertEquals(List.of(), at(20, ProblemKind.FAILED_WORK.inCluster("order", "declined", 7, "")));
        assertEquals(List.of("-failed-work"), at(30));
        assertEquals(List.of(), at(40));
    }

    @Test
    void aNodePostsItsOwnProblemsAndTakesOverTheOthersWhenItIsTheFirst() {
        Problem own = ProblemKind.NODE_UNREADY.onNode("n2", "", "MUSTER-0103 recovering");
        posters = Set.of("n1", "n2");
        at(0, FAILED, own);
        assertEquals(List.of("+node-unready"), at(10, FAILED, own));
        posters = Set.of("n2");
        assertEquals(List.of("+failed-work"), at(11, FAILED, own));
    }

    @Test
    void theAbsenceOfANodeDoesNotSolveItsProblems() {
        Problem unready = ProblemKind.NODE_UNREADY.onNode("n3", "", "MUSTER-0103 recovering");
        at(0, unready);
        assertEquals(List.of("+node-unready"), at(10, unready));
        assertEquals(List.of(), at(30, ABSENT));
        assertEquals(List.of("-node-unready"), at(31));
    }

    @Test
    void aCauseThatLeavesTheSampleIsNotSolved() {
        at(0, FAILED);
        at(10, FAILED);
        assertEquals(List.of(), at(30, ProblemKind.FAILED_WORK.inCluster("order", Problem.OTHER_CAUSES, 500, "")));
        assertEquals(List.of("-failed-work"), at(31));
    }

    @Test
    void aNewFailureIsPostedAlthoughOldOnesAreOpen() {
        long hour = Duration.ofHours(1).toNanos();
        Problem more = ProblemKind.FAILED_WORK.inCluster("order", "declined", 3, "");
        at(0, FAILED);
        at(10, FAILED);
        assertEquals(List.of(), at(hour, FAILED));
        assertEquals(List.of("+failed-work"), at(hour + 1, more));
        assertEquals(List.of(), at(2 * hour, more));
    }

    @Test
    void aLastingProblemIsPostedAgainAfterALoss() {
        at(0, FAILED);
        at(10, FAILED);
        changes.repost(new ProblemMonitor.View(List.of(FAILED), posters));
        assertEquals(List.of("+failed-work"), at(11, FAILED));
        assertEquals(List.of(), at(12, FAILED));
    }
}

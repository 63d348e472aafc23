package io.muster.service.internal.builds;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.internal.builds.StartChecks.Kind;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StartChecksTest {
    private final StartChecks checks = new StartChecks();
    private final Set<Kind> failing = EnumSet.allOf(Kind.class);

    StartChecksTest() {
        for (Kind kind : List.of(Kind.values()).reversed()) {
            checks.add(kind, () -> Optional.of(kind.name()).filter(_ -> failing.contains(kind)));
        }
    }

    @Test
    void theFirstFailureCountsWhateverTheOrderOfRegistration() {
        assertEquals(Optional.of("the node is stopping"), checks.unready(true));
        List<String> reported = new ArrayList<>();
        while (!failing.isEmpty()) {
            reported.add(checks.unready(false).orElseThrow());
            failing.remove(Kind.valueOf(reported.getLast()));
        }
        assertEquals(
                List.of("HEAP", "STORED_TYPES", "STORED_VALUES", "MOVED_ENTITIES", "WORKFLOWS", "EXTERNAL_WORKFLOWS"),
                reported);
        assertEquals(Optional.empty(), checks.unready(false));
    }

    @Test
    void theWorkflowsReportOnlyTheirEngines() {
        assertEquals(Optional.of("WORKFLOWS"), checks.ofWorkflows());
        failing.remove(Kind.WORKFLOWS);
        assertEquals(Optional.of("EXTERNAL_WORKFLOWS"), checks.ofWorkflows());
        failing.remove(Kind.EXTERNAL_WORKFLOWS);
        assertEquals(Optional.empty(), checks.ofWorkflows());
    }
}

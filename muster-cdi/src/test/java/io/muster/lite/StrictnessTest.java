package io.muster.lite;

import static io.muster.lite.DeploymentMessages.effects;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Container;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Replicated;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What each value of {@code muster.checks.determinism} stops, and what a review covers under it. */
@Tag("slow")
class StrictnessTest {
    /** Returns the severity, the code and the member of each message. */
    static List<String> heads(String checks, Class<?>... beans) {
        return messages(checks, beans).stream()
                .map(each -> each.split("[(:]", 2)[0])
                .toList();
    }

    static List<String> messages(String checks, Class<?>... beans) {
        return effects(() -> Container.with(Map.of("muster.checks.determinism", checks), beans));
    }

    @ApplicationScoped
    public static class Codes {
        private final Map<String, String> codes = new TreeMap<>();

        @Replicated
        @DeterminismReviewed("MUSTER-1122: all nodes have one locale")
        @SuppressWarnings("StringCaseLocaleUsage")
        public void issue(String user) {
            codes.put(user.toLowerCase(), UUID.randomUUID().toString());
        }

        @Replicated
        @DeterminismReviewed("all nodes have one zone")
        public String zone() {
            return System.getProperty("user.timezone");
        }

        @Replicated
        public long named() {
            return ticks();
        }

        @DeterminismReviewed("1121: the result is only shown")
        private long ticks() {
            return System.nanoTime();
        }

        @Replicated
        public String other() {
            return token();
        }

        @DeterminismReviewed("it is harmless")
        private String token() {
            return "" + Math.random();
        }
    }

    @Test
    void aReviewCoversOnlyWhatItNames() {
        assertEquals(
                List.of(
                        "error MUSTER-1121 Codes.issue",
                        "error MUSTER-1121 Codes.other",
                        "error MUSTER-1122 Codes.zone"),
                heads("error", Codes.class));
        assertTrue(messages("error", Codes.class)
                .getFirst()
                .contains("(\"MUSTER-1121, MUSTER-1122: why\") in place of its review"));
    }

    @Test
    void theDefaultRefusesWhatWarnLogs() {
        List<String> refused = heads("error", Codes.class);
        assertEquals(refused, heads("", Codes.class));
        assertEquals(
                refused.stream().map(each -> each.replace("error", "warning")).toList(), heads("warn", Codes.class));
    }

    @ApplicationScoped
    @DeterminismReviewed("nothing here matters")
    public static class Instance {
        private final String id = UUID.randomUUID().toString();

        @Replicated
        public void touch() {}

        public String id() {
            return id;
        }
    }

    @Test
    void aReviewOfTheClassDoesNotHideAConstantThatDiffers() {
        assertEquals(List.of("warning MUSTER-1207 Instance.id"), heads("warn", Instance.class));
        assertEquals(List.of("error MUSTER-1207 Instance.id"), heads("error", Instance.class));
    }

    @ApplicationScoped
    public static class Tickets {
        private final Map<Integer, Integer> rides = new TreeMap<>();

        @Replicated
        public void ride(int ticket) {
            if (rides.get(ticket) == 0) {
                rides.remove(ticket);
                throw new IllegalStateException(String.format("ticket %d is used up", ticket));
            }
        }
    }

    @Test
    void whatCannotForkOrLoseDataStopsNothing() {
        assertEquals(List.of("warning MUSTER-1133 Tickets.ride"), heads("error", Tickets.class));
    }
}

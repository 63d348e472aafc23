package io.muster.cdi.extension;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Container;
import io.muster.cdi.Replicated;
import io.muster.cdi.Warnings;
import io.muster.cdi.Write;
import jakarta.annotation.security.DenyAll;
import jakarta.annotation.security.PermitAll;
import jakarta.annotation.security.RolesAllowed;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The refusal of a security annotation that the container does not enforce. */
@Tag("slow")
class IgnoredRolesTest {
    @Replicated
    public static class Prices {
        private long cents;

        @Write
        @RolesAllowed("admin")
        public void set(long value) {
            cents = value;
        }

        @PermitAll
        public long get() {
            return cents;
        }
    }

    @Replicated
    @DenyAll
    public static class Vault {
        private long opened;

        @Write
        public long open() {
            return ++opened;
        }
    }

    @Replicated
    @Path("/visits")
    @RolesAllowed("admin")
    public static class Visits {
        private long count;

        @Write
        @POST
        @RolesAllowed("guest")
        public long add() {
            return ++count;
        }

        @Write
        @RolesAllowed("admin")
        public void reset() {
            count = 0;
        }
    }

    private static final Class<?>[] BEANS = {Prices.class, Vault.class, Visits.class};
    private static final List<String> IGNORED = List.of("Prices.set", "Vault", "Visits.reset");

    private static List<String> members(List<String> messages) {
        return messages.stream()
                .map(line -> line.strip().split("[ (:]", -1)[1])
                .sorted()
                .toList();
    }

    @Test
    void onlyAnAnnotationOutsideARestMethodIsRefused() {
        List<String> refusals = assertThrows(
                        RuntimeException.class, () -> Container.of(BEANS).close())
                .toString()
                .lines()
                .filter(line -> line.startsWith("  MUSTER-1021"))
                .toList();
        assertEquals(IGNORED, members(refusals));
        assertTrue(refusals.stream().allMatch(line -> line.contains("@DeterminismReviewed(\"MUSTER-1021: why\")")));
    }

    @Test
    void theLevelWarnOnlyLogsIt() {
        try (Warnings warnings = new Warnings()) {
            Container.with(Map.of("muster.checks.determinism", "warn"), BEANS).close();
            assertEquals(IGNORED, members(warnings.with("MUSTER-1021")));
        }
    }
}

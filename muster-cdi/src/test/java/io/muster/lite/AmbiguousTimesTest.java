package io.muster.lite;

import static io.muster.lite.DeploymentMessages.deployBoth;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.ClusterScheduled;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.TimeZone;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The times of an annotated schedule must have one reading. */
@Tag("slow")
class AmbiguousTimesTest {
    private final TimeZone before = TimeZone.getDefault();

    @AfterEach
    void restoreZone() {
        TimeZone.setDefault(before);
    }

    @ApplicationScoped
    public static class Pasted {
        @ClusterScheduled(cron = "30 2 * * *")
        void nightly() {}

        @ClusterScheduled(cron = "@weekly")
        void weekly() {}

        @ClusterScheduled(cron = "30 2 * * *", zone = "UTC")
        void inUtc() {}

        @ClusterScheduled(cron = "*/20 * * * *")
        void often() {}

        @ClusterScheduled(cron = "0 15 * * * ?")
        void quarterPast() {}

        @ClusterScheduled(cron = "@hourly")
        void hourly() {}

        @ClusterScheduled(every = "1d")
        void daily() {}
    }

    @Test
    void anHourOrADayNeedsAZoneOutsideUtc() {
        TimeZone.setDefault(TimeZone.getTimeZone("America/Chicago"));
        List<String> found = deployBoth(Pasted.class);
        assertEquals(
                List.of("error MUSTER-1621 Pasted.nightly", "error MUSTER-1621 Pasted.weekly"),
                found.stream().map(each -> each.split(":", 2)[0]).toList());
        assertTrue(found.getFirst().matches(".*zone = \"America/Chicago\".*zone = \"UTC\".*"), found::toString);

        TimeZone.setDefault(TimeZone.getTimeZone("Etc/UTC"));
        assertEquals(List.of(), deployBoth(Pasted.class));
    }

    @ApplicationScoped
    public static class Doubtful {
        @ClusterScheduled(cron = "0 0 9 ? * 2-6", zone = "UTC")
        void invoices() {}

        @ClusterScheduled(every = "1M")
        void report() {}
    }

    @Test
    void numberedWeekdaysAndACapitalMAreRefusedWithBothSpellings() {
        List<String> found = deployBoth(Doubtful.class);
        assertEquals(2, found.size(), found::toString);
        assertTrue(found.getFirst().matches("error MUSTER-1613 .*MON-FRI.*TUE-SAT.*"), found::toString);
        assertTrue(found.getLast().matches("error MUSTER-1613 .*1min.*30d.*"), found::toString);
    }
}

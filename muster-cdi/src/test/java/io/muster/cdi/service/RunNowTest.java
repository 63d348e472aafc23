package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.ClusterScheduled;
import io.muster.cdi.Container;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Warnings;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RunNowTest {
    interface Payer {
        Object pay();
    }

    @ApplicationScoped
    static class Payouts implements Payer {
        @Override
        @ClusterScheduled(name = "payouts", every = "1h", runAtOnce = true)
        public String pay() {
            return "paid";
        }
    }

    @ApplicationScoped
    static class Desk {
        @Inject
        Payouts payouts;

        @Inject
        Payer payer;

        void direct() {
            payouts.pay();
        }

        void byInterface() {
            payer.pay();
        }

        Runnable reference() {
            return payouts::pay;
        }

        Runnable lambda() {
            return () -> payouts.pay();
        }

        Runnable anonymous() {
            return new Runnable() {
                @Override
                public void run() {
                    payouts.pay();
                }
            };
        }

        void unrelated() {
            pay();
        }

        String pay() {
            return "nothing";
        }

        @DeterminismReviewed("MUSTER-1619: a payout is idempotent")
        void reviewed() {
            payouts.pay();
        }
    }

    @ApplicationScoped
    static class Nightly {
        @ClusterScheduled(cron = "@daily", runAtOnce = true)
        void run() {}
    }

    @Test
    void eachDirectCallIsReportedWithItsTrigger() {
        try (Warnings warnings = new Warnings()) {
            Container.with(Map.of("muster.checks.determinism", "warn"), Payouts.class, Desk.class)
                    .close();
            List<String> found = warnings.with("MUSTER-1619");
            assertEquals(
                    List.of("Desk.anonymous", "Desk.byInterface", "Desk.direct", "Desk.lambda", "Desk.reference"),
                    found.stream()
                            .map(line -> line.split("[ :]", 3)[1])
                            .sorted()
                            .toList());
            assertEquals(found, warnings.with("trigger(\"payouts\")"));
        }
    }

    @Test
    void aCronExpressionCannotRunAtOnce() {
        RuntimeException refusal = assertThrows(
                RuntimeException.class, () -> Container.of(Nightly.class).close());
        assertTrue(refusal.getMessage().contains("runAtOnce needs a period"), refusal::getMessage);
    }
}

package io.muster.service.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.testing.SimNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores a backup that is older than the idempotency window, taken between a credit and its debit. */
@Tag("slow")
class LateRestoreTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    interface Account {
        @Rpc(persisted = true)
        void pay(String to) throws InterruptedException;

        @Rpc(persisted = true)
        void credit();

        @Rpc
        long balance();
    }

    private record SlowAccount(EntityContext self, Services services) implements Account {
        @Override
        public void pay(String to) throws InterruptedException {
            // The first wait lets the restored shards sweep, and the second one lasts until the backup.
            services.node().host().sleep(Duration.ofSeconds(2));
            account(services, to).credit();
            services.node().host().sleep(Duration.ofSeconds(2));
            self.save(balance() - 1);
        }

        @Override
        public void credit() {
            self.save(balance() + 1);
        }

        @Override
        public long balance() {
            return self.state(Long.class).orElse(0L);
        }
    }

    private static Account account(Services services, String id) {
        return services.entities().of(Account.class).get(id);
    }

    private static void deploy(Services services) {
        services.entities()
                .register(EntityType.<Account>builder("account", Account.class, self -> new SlowAccount(self, services))
                        .build());
    }

    @Test
    void aCallThatWasInFlightHasOneEffect() {
        try (ServiceCluster cluster =
                new ServiceCluster(1, Map.of("muster.shards", "2"), LateRestoreTest::deploy, Service.ENTITIES)) {
            SimNodes sim = cluster.sim();
            Account payee = account(cluster.on("n1"), "payee");
            var _ = cluster.fork("n1", () -> {
                account(cluster.on("n1"), "payer").pay("payee");
                return true;
            });
            sim.runUntil("the credit", TIMEOUT, () -> payee.balance() == 1);
            sim.restore(sim.node("n1").administration().backup(directory, 1, TIMEOUT));
            sim.jump(Duration.ofDays(3));
            sim.ids().forEach(sim::restart);
            sim.runFor(Duration.ofSeconds(10));

            assertEquals(-1, account(cluster.on("n2"), "payer").balance());
            assertEquals(1, account(cluster.on("n2"), "payee").balance());
        }
    }
}

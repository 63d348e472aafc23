package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Administration;
import io.muster.ApplyContext;
import io.muster.Backup;
import io.muster.ClusterEvent;
import io.muster.Sensitive;
import io.muster.spi.BackupTarget;
import io.muster.testing.scale.Timeouts;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("deep")
class OperationsTest {
    private static final Duration LIMIT = Timeouts.seconds(20);

    public record Card(String holder, @Sensitive String number) {}

    @Replicated
    @ApplicationScoped
    public static class Vault {
        private final List<Card> cards = new ArrayList<>();

        @Sensitive
        String lastPin = "";

        @Write
        public void add(Card card, @Sensitive String pin, ApplyContext context) {
            cards.add(card);
            lastPin = pin;
        }
    }

    @ApplicationScoped
    public static class Archive implements BackupTarget {
        private final CompletableFuture<ClusterEvent.Custom> heard = new CompletableFuture<>();

        @Inject
        Cluster cluster;

        @Override
        public void store(Path file, Backup backup) {
            cluster.administration().publishEvent("archived", Map.of("file", file.toString()));
        }

        void hear(@Observes ClusterEvent.Custom event) {
            heard.complete(event);
        }

        ClusterEvent.Custom await() throws Exception {
            return heard.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    @Test
    void theLogAndTheStateOfABeanAreMasked() {
        try (Container container = Container.of(Vault.class)) {
            container.get(Vault.class).add(new Card("ann", "secret number"), "secret pin", null);
            Administration administration = container.get(Cluster.class).administration();
            String entry = administration
                    .log("default", 0, 1, LIMIT)
                    .entries()
                    .getFirst()
                    .json();
            assertTrue(entry.contains("Vault.add") && entry.contains("ann") && !entry.contains("secret"), entry);
            assertEquals(
                    "{'Vault.cards':[{'holder':'ann','number':'***'}],'Vault.lastPin':'***'}",
                    administration.state("default", "", 10, LIMIT).json().replace('"', '\''));
        }
    }

    @Test
    void aBeanGetsScheduledBackupsAndObservesItsOwnEvent(@TempDir Path directory) throws Exception {
        try (Container container = Container.with(
                Map.of("muster.backup.cron", "* * * * * *", "muster.backup.directory", directory.toString()),
                Archive.class)) {
            ClusterEvent.Custom event = container.get(Archive.class).await();
            assertEquals("archived", event.name());
            assertEquals(directory, Path.of(event.fields().get("file")).getParent());
        }
    }
}

package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.log.LogOwner;
import io.muster.log.LogStore;
import io.muster.mvstore.MvStorage;
import io.muster.spi.Storage;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.Produces;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A bean of the application keeps the data of its node. */
@Tag("slow")
class StorageTest {
    @ApplicationScoped
    public static class Producer {
        @Produces
        @ApplicationScoped
        public Storage storage() {
            return new MvStorage();
        }
    }

    @ApplicationScoped
    public static class Plain implements Storage {}

    @Alternative
    @Priority(1)
    @ApplicationScoped
    public static class Chosen implements Storage {
        @Override
        public Optional<LogStore> log(LogOwner owner, Path directory) {
            return new MvStorage().log(owner, directory);
        }
    }

    @Replicated
    public static class Counter {
        private int count;

        @Write
        public int next() {
            return ++count;
        }
    }

    @Test
    void theNodeUsesTheStorageThatIsABean(@TempDir Path directory) {
        Map<String, String> properties = Map.of("muster.data.dir", directory.toString());
        for (int start = 1; start <= 2; start++) {
            try (Container container = Container.with(properties, Counter.class, Producer.class)) {
                assertEquals(start, container.get(Counter.class).next());
            }
        }
        assertTrue(Files.exists(directory.resolve("log.mv")) && Files.exists(directory.resolve("snapshots.mv")));
        assertFalse(Files.exists(directory.resolve("log")));
    }

    @Test
    void anAlternativeTakesThePlaceOfOtherStorages(@TempDir Path directory) {
        Map<String, String> properties = Map.of("muster.data.dir", directory.toString());
        try (Container container = Container.with(properties, Counter.class, Plain.class, Chosen.class)) {
            assertEquals(1, container.get(Counter.class).next());
        }
        assertTrue(Files.exists(directory.resolve("log.mv")));
    }

    @Test
    void twoStoragesAreOneTooMany() {
        RuntimeException failure = assertThrows(
                RuntimeException.class,
                () -> Container.of(Counter.class, Plain.class, Producer.class).close());
        assertTrue(failure.toString().contains("MUSTER-1512 io.muster.spi.Storage: several beans"), failure::toString);
    }
}

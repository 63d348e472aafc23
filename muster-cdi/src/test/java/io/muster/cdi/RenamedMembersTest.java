package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Formerly;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node restarts on its data with a build that has renamed a field and a record component. */
@SuppressWarnings("SameNameButDifferent") // three versions of one record
@Tag("slow")
class RenamedMembersTest {
    @Replicated("Ledger")
    public static class Original {
        public record Post(String key, int n) {}

        private final Map<String, Post> posts = new TreeMap<>();

        @Write(id = "post")
        public void post(Post post) {
            posts.put(post.key(), post);
        }
    }

    @Replicated("Ledger")
    public static class Careless {
        public record Post(String key, int amount) {}

        private final Map<String, Post> entries = new TreeMap<>();

        @Write(id = "post")
        public void post(Post post) {
            entries.put(post.key(), post);
        }
    }

    @Replicated("Ledger")
    public static class Renamed {
        public record Post(String key, @Formerly("n") int amount) {}

        @Formerly("posts")
        private final Map<String, Post> entries = new TreeMap<>();

        @Write(id = "post")
        public void post(Post post) {
            entries.put(post.key(), post);
        }

        @Read
        public int sum() {
            return entries.values().stream().mapToInt(Post::amount).sum();
        }
    }

    /** With a small interval the data is in a snapshot, with a large one only in the log. */
    @ParameterizedTest
    @ValueSource(ints = {10, 10_000})
    void aRenameIsRefusedUntilItIsDeclared(int snapshotEntries, @TempDir Path directory) {
        Map<String, String> config = Map.of(
                "muster.release",
                "off",
                "muster.data.dir",
                directory.toString(),
                "muster.snapshot.entries",
                String.valueOf(snapshotEntries));
        try (Container container = Container.with(config, Original.class)) {
            for (int i = 0; i < 50; i++) {
                container.get(Original.class).post(new Original.Post("k" + i, 2));
            }
        }
        RuntimeException refused = assertThrows(
                RuntimeException.class,
                () -> Container.with(config, Careless.class).close());
        assertTrue(String.valueOf(refused.getMessage()).contains("add @Formerly(\""), refused::toString);
        try (Container container = Container.with(config, Renamed.class)) {
            assertEquals(100, container.get(Renamed.class).sum());
        }
    }
}

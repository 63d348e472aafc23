package io.muster.service.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares the SQL tables of each dialect with those of a release. Muster never alters a table that exists, so a
 * changed definition would reach only new databases.
 */
class OldSchemasTest {
    private static final Path CURRENT = Path.of("src/main/resources/io/muster/sql");

    @ParameterizedTest
    @CsvSource({"674c547d, h2", "674c547d, mysql", "674c547d, postgresql"})
    void releasedTablesKeepTheirDefinitions(String release, String dialect) throws IOException {
        for (String table : List.of("muster_effect", "muster_fence", "muster_outbox")) {
            Path script = Path.of(dialect, table + ".sql");
            assertEquals(
                    statements(ReleasedTables.FILES.resolve(release).resolve(script)),
                    statements(CURRENT.resolve(script)),
                    script::toString);
        }
    }

    private static List<String> statements(Path script) throws IOException {
        String text = Files.readString(script).replaceAll("--.*", "").replaceAll("\\s+", " ");
        return Stream.of(text.split(";")).map(String::strip).toList();
    }
}

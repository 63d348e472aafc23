package io.muster.example;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles an application with mocks, fakes and SQL steps against this build, and runs its simulated tests. They pass
 * on the release that names its directory. Never change its sources: a failure here is a break for users.
 */
@Tag("deep")
class FrozenApplicationIT {
    private static final Path SOURCES = Path.of("src/test/resources/programs/f885d297/rental");

    @Test
    void theRentalServicePassesItsOwnTests(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        for (Path source : ReleasedProgram.filesIn(SOURCES)) {
            Path copy = directory.resolve(SOURCES.relativize(source));
            Files.createDirectories(copy.getParent());
            Files.copy(source, copy);
        }
        ReleasedProgram.compile(directory).test(List.of());
    }
}

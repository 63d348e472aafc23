package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds the example of a released commit from the git history, once, in a directory under {@code target}. */
final class ReleasedExample {
    private static final String MODULE = "muster-helidon-example";

    private ReleasedExample() {}

    /**
     * Returns the jar of the commit, or the one that the system property {@code muster.upgrade.jar.COMMIT} names.
     */
    static Path jar(String commit) throws IOException, InterruptedException {
        String property = "muster.upgrade.jar." + commit;
        String given = System.getProperty(property, "");
        if (!given.isEmpty()) {
            assertTrue(Files.isRegularFile(Path.of(given)), property + " names no file: " + given);
            return Path.of(given).toAbsolutePath();
        }
        Path cache =
                Files.createDirectories(Path.of("target", "releases", commit)).toAbsolutePath();
        Path sources = Files.createDirectories(cache.resolve("sources"));
        Path built = cache.resolve("built");
        if (!Files.exists(built)) {
            GitHistory.extract(commit, ".", sources);
            Commands.require(sources, cache.resolve("build.log"), maven());
            Files.createFile(built);
        }
        return sources.resolve(MODULE).resolve("target").resolve(MODULE + ".jar");
    }

    /** The old modules have the same version as the new ones, so they must never be installed. */
    private static List<String> maven() {
        List<String> command = new ArrayList<>(List.of("mvn", "-B", "-Pquick", "-pl", MODULE, "-am", "package"));
        // Failsafe sets this property to the repository of the running build.
        String repository = System.getProperty("localRepository");
        if (repository != null) {
            command.add("-Dmaven.repo.local=" + repository);
        }
        return command;
    }
}

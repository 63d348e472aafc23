package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the example of a released commit from the git history, once. The builds stay in {@code target/releases}, or in
 * the directory that the system property {@code muster.test.releases.directory} names. Several runs may share it.
 */
final class ReleasedExample {
    private static final String MODULE = "muster-helidon-example";

    private ReleasedExample() {}

    /**
     * Returns the jar of the commit, or the one that the system property {@code muster.upgrade.jar.COMMIT} names.
     */
    static synchronized Path jar(String commit) throws IOException, InterruptedException {
        String property = "muster.upgrade.jar." + commit;
        String given = System.getProperty(property, "");
        if (!given.isEmpty()) {
            assertTrue(Files.isRegularFile(Path.of(given)), property + " names no file: " + given);
            return Path.of(given).toAbsolutePath();
        }
        // Another compiler may make other class files, which a node takes for another application.
        String name = commit + "-jdk" + Runtime.version().feature();
        Path cache = Files.createDirectories(
                        Path.of(System.getProperty("muster.test.releases.directory", "target/releases"), name))
                .toAbsolutePath();
        Path sources = cache.resolve("sources");
        Path jar = sources.resolve(MODULE).resolve("target").resolve(MODULE + ".jar");
        Path built = cache.resolve("built");
        try (FileChannel lock =
                FileChannel.open(cache.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            // The holder's commands have time limits, and closing the channel releases the lock.
            lock.lock();
            if (!Files.exists(built) || !Files.exists(jar)) {
                Files.deleteIfExists(built);
                // Maven would take the half-written files of an interrupted build as up to date.
                for (Path file : ReleasedProgram.filesIn(sources)) {
                    Files.delete(file);
                }
                GitHistory.extract(commit, ".", sources);
                Commands.require(sources, cache.resolve("build.log"), maven());
                Files.createFile(built);
            }
        }
        return jar;
    }

    /** The old modules have the same version as the new ones, so they must never be installed. */
    private static List<String> maven() {
        // The first releases lack the profile.
        List<String> command =
                new ArrayList<>(List.of("mvn", "-B", "-Pquick", "-DskipTests", "-pl", MODULE, "-am", "package"));
        // Failsafe sets this property to the repository of the running build.
        String repository = System.getProperty("localRepository");
        if (repository != null) {
            command.add("-Dmaven.repo.local=" + repository);
        }
        return command;
    }

    /** Extracts the example of the previous release, and follows the changelog's step for MUSTER-1143. */
    static void extractUpgraded(Path root) throws IOException, InterruptedException {
        GitHistory.extract(Releases.PREVIOUS, "muster-helidon-example", root);
        Path partner = root.resolve("muster-helidon-example/src/main/java/io/muster/example/Partner.java");
        Files.writeString(
                partner,
                Files.readString(partner)
                        .replaceAll("(store\\.append\\(.*);", "io.muster.cdi.CallOptions.withoutKey().run(() -> $1);"));
    }
}

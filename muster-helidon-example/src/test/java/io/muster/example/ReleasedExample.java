package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Builds the example of a released commit from the git history, once, in a directory under {@code target}. */
final class ReleasedExample {
    private static final String MODULE = "muster-helidon-example";
    private static final int MINUTES_MAX = 15;

    private ReleasedExample() {}

    /**
     * Returns the jar of the commit, or the one that the system property {@code muster.upgrade.jar} names. Skips the
     * test if the checkout lacks the commit.
     */
    static Path jar(String commit) throws IOException, InterruptedException {
        String given = System.getProperty("muster.upgrade.jar", "");
        if (!given.isEmpty()) {
            assertTrue(Files.isRegularFile(Path.of(given)), "muster.upgrade.jar names no file: " + given);
            return Path.of(given).toAbsolutePath();
        }
        Path cache =
                Files.createDirectories(Path.of("target", "releases", commit)).toAbsolutePath();
        Path sources = Files.createDirectories(cache.resolve("sources"));
        Path built = cache.resolve("built");
        if (!Files.exists(built)) {
            Path log = cache.resolve("build.log");
            assumeTrue(hasCommit(commit, log), "the git history lacks the release " + commit + ": use a full clone");
            String tar = cache.resolve("sources.tar").toString();
            require(Path.of(".."), log, List.of("git", "archive", "-o", tar, commit));
            require(sources, log, List.of("tar", "-xf", tar));
            require(sources, log, maven());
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

    private static boolean hasCommit(String commit, Path log) throws InterruptedException {
        try {
            return succeeds(Path.of(".."), log, List.of("git", "cat-file", "-e", commit + "^{commit}"));
        } catch (IOException gitIsMissing) {
            return false;
        }
    }

    private static void require(Path directory, Path log, List<String> command)
            throws IOException, InterruptedException {
        assertTrue(
                succeeds(directory, log, command),
                command + " failed or took over " + MINUTES_MAX + " minutes: see " + log);
    }

    private static boolean succeeds(Path directory, Path log, List<String> command)
            throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.start();
        try {
            return process.waitFor(MINUTES_MAX, TimeUnit.MINUTES) && process.exitValue() == 0;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}

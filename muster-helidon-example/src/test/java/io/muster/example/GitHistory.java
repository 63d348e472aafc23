package io.muster.example;

import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Takes the files of released commits from the git history. */
final class GitHistory {
    private static final Path CHECKOUT = Path.of("..");

    private GitHistory() {}

    /**
     * Copies the files that match a path or pattern in a commit to the same paths below a directory.
     * If the checkout lacks the commit, the test fails under the profile {@code deep}, and is otherwise skipped.
     */
    static void extract(String commit, String path, Path directory) throws IOException, InterruptedException {
        Files.createDirectories(directory);
        Path log = directory.resolve("git.log");
        if (!hasCommit(commit, log)) {
            String reason = "the git history lacks the release " + commit + ": use a full clone";
            assumeTrue(Boolean.getBoolean("muster.deep"), reason);
            fail(reason);
        }
        String tar = directory.resolve("sources.tar").toAbsolutePath().toString();
        Commands.require(CHECKOUT, log, List.of("git", "archive", "-o", tar, commit, path));
        Commands.require(directory, log, List.of("tar", "-xf", tar));
    }

    private static boolean hasCommit(String commit, Path log) throws InterruptedException {
        try {
            return Commands.succeeds(CHECKOUT, log, List.of("git", "cat-file", "-e", commit + "^{commit}"));
        } catch (IOException gitIsMissing) {
            return false;
        }
    }
}

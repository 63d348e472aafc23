package io.muster.example;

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
     * Skips the test if the checkout lacks the commit.
     */
    static void extract(String commit, String path, Path directory) throws IOException, InterruptedException {
        Files.createDirectories(directory);
        Path log = directory.resolve("git.log");
        assumeTrue(hasCommit(commit, log), "the git history lacks the release " + commit + ": use a full clone");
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

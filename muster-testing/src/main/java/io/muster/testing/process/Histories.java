package io.muster.testing.process;

import io.muster.testing.linear.History;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Saves the history of each workload of a run to a file next to the nodes' output.
 *
 * @param run name of the run
 * @param output the output file of a node
 * @param workloads the workloads, some of which record a history
 */
record Histories(String run, Path output, List<Workload> workloads) {
    /**
     * Writes the operations that each workload has recorded so far to a file of its own, and returns the files.
     * Existing files are overwritten.
     */
    List<Path> write() {
        List<Path> files = new ArrayList<>();
        for (Workload workload : workloads) {
            String title = (run + " " + workload.name()).replaceAll("\\W+", "-");
            Path file = output.resolveSibling("history-" + title + ".txt");
            workload.history().ifPresent(history -> files.add(write(history, file)));
        }
        return files;
    }

    private static Path write(History history, Path file) {
        try {
            history.write(file);
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot save the history to " + file, e);
        }
    }
}

package io.muster.node.divergence;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads the tables in the comment of this package. */
final class PackageTables {
    private static final Path COMMENT =
            Path.of("../muster-node/src/main/java/io/muster/node/divergence/package-info.java");

    private PackageTables() {}

    /** Returns the header and the rows of the table whose first column has this title. */
    static List<List<String>> read(String title) throws IOException {
        return Files.readAllLines(COMMENT).stream()
                .dropWhile(line -> !line.startsWith(" * " + title + "  "))
                .takeWhile(line -> !line.contains("</pre>"))
                .map(line -> List.of(line.substring(3).split(" +", -1)))
                .toList();
    }
}

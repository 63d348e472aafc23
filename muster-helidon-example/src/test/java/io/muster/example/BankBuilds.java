package io.muster.example;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Compiles the builds of the bank in the test resources. A line there may name the builds that have it. */
final class BankBuilds {

    static final int WITHOUT_KEY = 0;
    static final int WITH_KEY = 1;
    static final int CHANGED_RULE = 2;
    static final int NEW_COMPONENT = 3;
    static final int DELETED_WRITE = 4;
    static final int MIGRATION = 5;
    static final int RULE_TAKEN_BACK = 6;

    private static final Path SOURCES = Path.of("src/test/resources/programs/bank");
    private static final Pattern RANGE = Pattern.compile(" // in (\\d)-(\\d?)$");

    private BankBuilds() {}

    /** Returns the jar of a build, with the libraries of the given jar of the example. */
    static Path jar(int build, Path directory, Path example) throws IOException {
        for (Path source : ReleasedProgram.filesIn(SOURCES)) {
            Path copy = directory.resolve(SOURCES.relativize(source));
            Files.createDirectories(copy.getParent());
            List<String> lines = Files.readAllLines(source).stream()
                    .filter(line -> belongsTo(build, line))
                    .map(line -> RANGE.matcher(line).replaceFirst(""))
                    .toList();
            Files.write(copy, lines);
        }
        return ReleasedProgram.compile(directory).jar("bank", "io.helidon.microprofile.cdi.Main", example);
    }

    private static boolean belongsTo(int build, String line) {
        Matcher range = RANGE.matcher(line);
        return !range.find()
                || (build >= Integer.parseInt(range.group(1))
                        && (range.group(2).isEmpty() || build <= Integer.parseInt(range.group(2))));
    }
}

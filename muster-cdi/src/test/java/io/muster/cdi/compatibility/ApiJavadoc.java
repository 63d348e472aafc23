package io.muster.cdi.compatibility;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the Javadoc of API types from the sources of all modules. */
final class ApiJavadoc {
    private static final String ANNOUNCEMENT = "Later versions may add";

    private ApiJavadoc() {}

    /** Returns whether the Javadoc of the enum or sealed type with this binary name announces further cases. */
    static boolean announcesCases(String type) throws IOException {
        String source = source(type.replaceFirst("\\$.*", ""));
        String name = type.replaceFirst(".*[.$]", "");
        Matcher declaration = Pattern.compile("(?m)^[ a-z]*\\b(enum|interface|class) " + name + "\\b")
                .matcher(source);
        if (!declaration.find()) {
            throw new IllegalStateException("the source of " + type + " lacks its declaration");
        }
        String javadoc = source.substring(source.lastIndexOf("/**", declaration.start()), declaration.start());
        return javadoc.replaceAll("[\\s*]+", " ").contains(ANNOUNCEMENT);
    }

    private static String source(String topLevelType) throws IOException {
        try (DirectoryStream<Path> modules = Files.newDirectoryStream(Path.of(".."), "muster-*")) {
            for (Path module : modules) {
                Path file = module.resolve("src/main/java/" + topLevelType.replace('.', '/') + ".java");
                if (Files.exists(file)) {
                    return Files.readString(file);
                }
            }
        }
        throw new IllegalStateException("no module has the source of " + topLevelType);
    }
}

package io.muster.testing.mutants;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds the source files of the checkout by class name, so that a class can move without a change to its mutants. */
final class Sources {
    private static final List<String> MODULES =
            List.of("muster-core", "muster-node", "muster-testing", "muster-services", "muster-cdi");

    static final Sources MAIN = new Sources("src/main/java");
    static final Sources TESTS = new Sources("src/test/java");

    /** The source file of a top-level class, whose qualified name is {@code type}. */
    record Source(String module, String type, Path file) {}

    private final Map<String, List<Source>> bySimpleName = new HashMap<>();

    private Sources(String directory) {
        for (String module : MODULES) {
            Path root = Path.of("..", module, directory);
            try (Stream<Path> files = Files.walk(root)) {
                files.filter(file -> file.toString().endsWith(".java")).sorted().forEach(file -> {
                    String path = root.relativize(file).toString().replaceFirst("\\.java$", "");
                    String type = path.replace(root.getFileSystem().getSeparator(), ".");
                    bySimpleName
                            .computeIfAbsent(simpleName(type), _ -> new ArrayList<>())
                            .add(new Source(module, type, file));
                });
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Returns the directory of a module's compiled tests. */
    static Path testClassesOf(String module) {
        Path classes = Path.of("..", module, "target", "test-classes");
        if (!Files.isDirectory(classes)) {
            throw new IllegalStateException(classes + " is missing: build the modules before this one as well");
        }
        return classes;
    }

    private static String simpleName(String name) {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    /** Returns the classes with a simple name, which may follow the last parts of the package, as in log.Replay. */
    List<Source> named(String name) {
        return bySimpleName.getOrDefault(simpleName(name), List.of()).stream()
                .filter(source -> ("." + source.type()).endsWith("." + name))
                .toList();
    }

    /**
     * Completes the package in {@code CLASS}, {@code CLASS$NESTED} or {@code CLASS#METHOD}.
     *
     * @throws IllegalArgumentException unless exactly one class has that name
     */
    String qualify(String reference) {
        String name = classOf(reference);
        List<String> types = named(name).stream().map(Source::type).toList();
        if (types.isEmpty()) {
            throw new IllegalArgumentException("no class in " + MODULES + " is named " + name);
        }
        if (types.size() > 1) {
            throw new IllegalArgumentException(name + " is ambiguous: add the end of its package, from " + types);
        }
        return types.getFirst() + reference.substring(name.length());
    }

    /** Removes as much of the package as {@link #qualify} can complete. */
    String shorten(String reference) {
        String type = classOf(reference);
        int dot = type.lastIndexOf('.');
        while (dot >= 0 && named(type.substring(dot + 1)).size() != 1) {
            dot = type.lastIndexOf('.', dot - 1);
        }
        return reference.substring(dot + 1);
    }

    private static String classOf(String reference) {
        return reference.split("[#$]", 2)[0];
    }
}

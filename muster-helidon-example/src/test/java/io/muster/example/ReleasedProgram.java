package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A program that was written against a release, and that is compiled and run with the libraries of this build.
 *
 * <p>Its sources have Maven's layout, and its output goes to {@code target} beside them. It gets the dependencies of
 * this module, but none of this module's classes.
 */
final class ReleasedProgram {
    private static final Path TARGET = Path.of("target").toAbsolutePath();
    private static final String TIME_FACTOR = "muster.test.time-factor";

    private final Path directory;
    private final Path classes;
    private final Path testClasses;

    private ReleasedProgram(Path directory) {
        this.directory = directory.toAbsolutePath();
        classes = this.directory.resolve("target/classes");
        testClasses = this.directory.resolve("target/test-classes");
    }

    /** Adds the main sources and resources of a program to a directory. */
    static void copyMain(Path program, Path directory) throws IOException {
        for (Path source : filesIn(program.resolve("src/main"))) {
            Path copy = directory.resolve(program.relativize(source));
            Files.createDirectories(copy.getParent());
            Files.copy(source, copy);
        }
    }

    /** Compiles the main sources of the program in a directory. */
    static ReleasedProgram compile(Path directory) throws IOException {
        ReleasedProgram program = new ReleasedProgram(directory);
        program.compile("main", program.classes);
        return program;
    }

    /** Writes {@code target/NAME.jar}, whose class path is that of this build's example, and returns that file. */
    Path jar(String name, String mainClass) throws IOException {
        return jar(name, mainClass, TARGET.resolve("muster-helidon-example.jar"));
    }

    /** Writes {@code target/NAME.jar}, whose class path is that of a jar of the example, and returns that file. */
    Path jar(String name, String mainClass, Path exampleJar) throws IOException {
        Manifest manifest = manifestOf(exampleJar);
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(
                Attributes.Name.CLASS_PATH,
                Stream.of(attributes.getValue(Attributes.Name.CLASS_PATH).split(" "))
                        .map(library -> exampleJar
                                .toAbsolutePath()
                                .resolveSibling(library)
                                .toUri()
                                .toString())
                        .collect(Collectors.joining(" ")));
        return pack(name, mainClass, manifest);
    }

    /**
     * Writes {@code target/NAME.jar} with a copy of this build's libraries beside it, as Maven does, and returns that
     * file. The program's tests can then build further jars from its manifest.
     */
    Path jarWithLibraries(String name, String mainClass) throws IOException {
        Path libraries = Files.createDirectories(classes.resolveSibling("libs"));
        for (Path library : filesIn(TARGET.resolve("libs"))) {
            Files.copy(library, libraries.resolve(library.getFileName()));
        }
        return pack(name, mainClass, manifestOf(TARGET.resolve("muster-helidon-example.jar")));
    }

    private static Manifest manifestOf(Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            return file.getManifest();
        }
    }

    private Path pack(String name, String mainClass, Manifest manifest) throws IOException {
        manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, mainClass);
        Path manifestFile = classes.resolveSibling("MANIFEST.MF");
        try (var out = Files.newOutputStream(manifestFile)) {
            manifest.write(out);
        }
        Path jar = classes.resolveSibling(name + ".jar");
        runTool("jar", List.of("-cfm", jar.toString(), manifestFile.toString(), "-C", classes.toString(), "."));
        return jar;
    }

    /**
     * Compiles the tests and runs them in a JVM of their own, whose output goes to {@code target/tests.log}.
     *
     * @param leftOut the tests that do not run, as {@code Class} or {@code Class#method}
     */
    void test(Collection<String> leftOut) throws IOException, InterruptedException {
        compile("test", testClasses);
        runTests(leftOut, System.getProperty(TIME_FACTOR, "1"));
    }

    /**
     * Compiles and runs some tests of a library, as the only sources of a program in a directory.
     *
     * @param roots the source directories in which the compiler finds the classes that the tests use
     * @param leftOut the tests that do not run, as {@code Class} or {@code Class#method}
     */
    static void test(Path directory, List<Path> tests, List<Path> roots, Collection<String> leftOut)
            throws IOException, InterruptedException {
        ReleasedProgram program = new ReleasedProgram(directory);
        program.javac(tests, roots, program.testClasses);
        // One of these tests expects a duration that the factor would change.
        program.runTests(leftOut, "1");
    }

    private void runTests(Collection<String> leftOut, String timeFactor) throws IOException, InterruptedException {
        String runner = ProgramTestRunner.class.getName().replace('.', '/') + ".class";
        try (InputStream in = ProgramTestRunner.class.getResourceAsStream("/" + runner)) {
            Files.createDirectories(testClasses.resolve(runner).getParent());
            Files.write(testClasses.resolve(runner), in.readAllBytes());
        }
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("-D" + TIME_FACTOR + "=" + timeFactor);
        command.addAll(List.of("-ea", "-Xmx1g", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", classPath()));
        command.addAll(List.of(ProgramTestRunner.class.getName(), testClasses.toString()));
        command.addAll(leftOut);
        Commands.require(directory, classes.resolveSibling("tests.log"), command);
    }

    private void compile(String scope, Path output) throws IOException {
        Path sources = directory.resolve("src").resolve(scope);
        javac(filesIn(sources.resolve("java")), List.of(sources.resolve("java")), output);
        Path resources = sources.resolve("resources");
        for (Path file : filesIn(resources)) {
            Path copy = output.resolve(resources.relativize(file));
            Files.createDirectories(copy.getParent());
            Files.copy(file, copy);
        }
    }

    private void javac(List<Path> files, List<Path> roots, Path output) throws IOException {
        Files.createDirectories(output);
        List<String> arguments = new ArrayList<>(List.of("--release", "21", "-parameters", "-g", "-proc:none"));
        arguments.addAll(List.of("-encoding", "UTF-8", "-nowarn", "-cp", classPath(), "-d", output.toString()));
        arguments.addAll(List.of("-sourcepath", searchPath(roots.stream())));
        files.forEach(file -> arguments.add(file.toString()));
        runTool("javac", arguments);
    }

    private static String searchPath(Stream<Path> entries) {
        return entries.map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    private String classPath() {
        Stream<Path> libraries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(entry -> Path.of(entry).toAbsolutePath())
                .filter(entry -> !entry.startsWith(TARGET));
        return searchPath(Stream.concat(Stream.of(testClasses, classes), libraries));
    }

    static List<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.isDirectory(directory) ? Files.walk(directory) : Stream.empty()) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    private static void runTool(String name, List<String> arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int status = ToolProvider.findFirst(name).orElseThrow().run(writer, writer, arguments.toArray(String[]::new));
        assertEquals(0, status, () -> name + " failed:\n" + output);
    }
}

package io.muster.testing.mutants;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The main class of a {@link MutantJvm}. It reads requests from standard input, and prints one line for each. */
final class MutantWorker {
    static final String ANSWER = "mutant answer: ";
    static final String ERROR = "mutant error: ";

    /** The mutated class files by name, and the argument of {@link MutantRunner}. */
    record Request(Map<String, byte[]> mutated, List<String> checks) implements Serializable {}

    private MutantWorker() {}

    /** Serves requests until the parent ends this process. The arguments are directories of other modules' tests. */
    static void main(String[] directories) throws IOException, ClassNotFoundException {
        var _ = ProcessHandle.current()
                .parent()
                .map(parent ->
                        parent.onExit().thenRun(() -> Runtime.getRuntime().halt(1)));
        URL[] urls = new URL[directories.length];
        for (int i = 0; i < urls.length; i++) {
            urls[i] = Path.of(directories[i]).toUri().toURL();
        }
        ClassLoader tests = new URLClassLoader("tests", urls, ClassLoader.getPlatformClassLoader());
        // All runs share one copy of the unchanged classes, which is then loaded and compiled only once.
        MutantLoader unchanged = new MutantLoader(Map.of(), tests);
        ObjectInputStream requests = new ObjectInputStream(System.in);
        // A test may replace System.out.
        OutputStream answers = new FileOutputStream(FileDescriptor.out);
        while (true) {
            Request request = (Request) requests.readObject();
            MutantLoader loader = request.mutated().isEmpty() ? unchanged : new MutantLoader(request.mutated(), tests);
            answers.write(("\n" + answer(loader, request.checks()).replace('\n', ' ') + "\n").getBytes(UTF_8));
        }
    }

    private static String answer(MutantLoader loader, List<String> checks) {
        try {
            Thread.currentThread().setContextClassLoader(loader);
            Object runner = loader.loadClass(MutantRunner.class.getName())
                    .getConstructor()
                    .newInstance();
            @SuppressWarnings("unchecked") // both loaders share the JDK's interfaces
            Function<List<String>, String> run = (Function<List<String>, String>) runner;
            return ANSWER + run.apply(checks);
        } catch (ReflectiveOperationException | RuntimeException | Error e) {
            e.printStackTrace();
            return ERROR + e;
        }
    }
}

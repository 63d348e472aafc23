package io.muster.testing.mutants;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs mutants in a child JVM, and replaces that JVM after each batch.
 *
 * <p>A JVM cannot unload the classes of a mutant. Muster's {@link ClassValue}s attach objects to classes of the JDK,
 * and each object keeps its class loader. A test that a mutant breaks may also leave threads behind.
 */
final class MutantJvm implements AutoCloseable {
    static final int BATCH = 20;

    private final List<Path> classPath;
    private final List<Path> otherTests;

    private Process process;
    private ObjectOutputStream requests;
    private BufferedReader output;
    private int runs;

    /**
     * Creates a runner, whose JVM starts at the first run with the options and the class path of this JVM.
     *
     * @param classPath directories to append to the class path
     * @param otherTests directories of tests whose classes are needed, but whose other resources must stay hidden
     */
    MutantJvm(List<Path> classPath, List<Path> otherTests) {
        this.classPath = classPath;
        this.otherTests = otherTests;
    }

    /**
     * Runs checks against mutated classes, and returns the answer of {@link MutantRunner}.
     *
     * @param mutated the class files by name; empty for the unchanged code
     * @throws IllegalStateException if the checks throw, end their JVM or exceed the limit, which kills no mutant
     */
    String run(Map<String, byte[]> mutated, List<String> checks, Duration limit) throws IOException {
        if (runs == BATCH) {
            close();
        }
        if (process == null) {
            start();
        }
        runs++;
        CompletableFuture<Void> deadline = CompletableFuture.runAsync(
                process::destroyForcibly, CompletableFuture.delayedExecutor(limit.toMillis(), TimeUnit.MILLISECONDS));
        try {
            requests.writeObject(new MutantWorker.Request(mutated, checks));
            requests.reset();
            requests.flush();
            return answer(checks.getFirst() + " ended its JVM, or did not end within " + limit);
        } catch (IOException | IllegalStateException e) {
            close();
            throw e;
        } finally {
            deadline.cancel(false);
        }
    }

    /** Copies the child's output until its answer arrives. */
    private String answer(String withoutAnswer) throws IOException {
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.startsWith(MutantWorker.ANSWER)) {
                return line.substring(MutantWorker.ANSWER.length());
            }
            if (line.startsWith(MutantWorker.ERROR)) {
                throw new IllegalStateException(line.substring(MutantWorker.ERROR.length()));
            }
            System.out.println(line);
        }
        throw new IllegalStateException(withoutAnswer);
    }

    private void start() throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        // Surefire sets these properties after the start of its JVM.
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("muster.") || name.equals("basedir"))
                .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
        StringBuilder path = new StringBuilder(System.getProperty("java.class.path"));
        classPath.forEach(directory -> path.append(File.pathSeparator).append(directory.toAbsolutePath()));
        command.addAll(List.of("-cp", path.toString(), MutantWorker.class.getName()));
        otherTests.forEach(directory -> command.add(directory.toString()));
        process = new ProcessBuilder(command).redirectErrorStream(true).start();
        requests = new ObjectOutputStream(process.getOutputStream());
        output = process.inputReader(UTF_8);
    }

    /** Ends the current JVM. The next run starts another. */
    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly().onExit().orTimeout(1, TimeUnit.MINUTES).join();
        }
        process = null;
        runs = 0;
    }
}

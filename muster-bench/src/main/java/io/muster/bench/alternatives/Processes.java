package io.muster.bench.alternatives;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Starts processes, and ends them when it is closed or the benchmark is interrupted. */
final class Processes implements AutoCloseable {
    static final String HOST = "127.0.0.1";

    private final Deque<AutoCloseable> stops = new ArrayDeque<>();
    private final List<String> flags;
    private int nextPort;

    Processes(Options options) {
        flags = options.flags();
        nextPort = options.firstPort();
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    /** Returns the path of a program, or throws an exception that says how to get it. */
    static Path find(String program, String remedy) {
        return Stream.of((System.getenv().getOrDefault("PATH", "") + ":/usr/sbin").split(File.pathSeparator, -1))
                .map(entry -> Path.of(entry, program).toAbsolutePath())
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(program + " is not on the PATH: " + remedy));
    }

    /** Returns the first of several consecutive ports. They must be free, so that no load reaches another server. */
    int ports(int count) throws IOException {
        int first = nextPort;
        for (; nextPort < first + count; nextPort++) {
            try {
                new ServerSocket(nextPort, 1, InetAddress.getLoopbackAddress()).close();
            } catch (IOException e) {
                throw new IOException("port " + nextPort + " is in use: choose others with port=FIRST", e);
            }
        }
        return first;
    }

    /** Returns the command for a JVM with the class path of this one. */
    List<String> java(List<String> options, Class<?> program, Object... arguments) {
        return javaWithJars(".*", options, program, arguments);
    }

    /** Like {@code java}, but leaves out the jars whose names do not match a pattern. */
    List<String> javaWithJars(String names, List<String> options, Class<?> program, Object... arguments) {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry ->
                        !entry.endsWith(".jar") || new File(entry).getName().matches(names))
                .collect(Collectors.joining(File.pathSeparator));
        return java(options, classPath, program.getName(), arguments);
    }

    /** Returns the command for a JVM with a class path of its own. */
    List<String> java(List<String> options, String classPath, String program, Object... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.addAll(flags);
        command.addAll(List.of("-cp", classPath, program));
        Stream.of(arguments).map(String::valueOf).forEach(command::add);
        return command;
    }

    /** Starts a process whose output goes to a file. */
    Process server(Path directory, String name, List<String> command) throws IOException {
        return start(logged(directory, name, command));
    }

    /** Starts a process that answers on its standard output. */
    Process worker(Path directory, String name, List<String> command) throws IOException {
        return start(new ProcessBuilder(command).directory(directory.toFile()).redirectError(log(directory, name)));
    }

    /** Runs a command to its end. */
    static void run(Path directory, String name, List<String> command) throws IOException, InterruptedException {
        if (logged(directory, name, command).start().waitFor() != 0) {
            throw new IOException(name + " failed: see the logs in " + directory);
        }
    }

    private static ProcessBuilder logged(Path directory, String name, List<String> command) {
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log(directory, name));
    }

    private static ProcessBuilder.Redirect log(Path directory, String name) {
        return ProcessBuilder.Redirect.appendTo(directory.resolve(name + ".log").toFile());
    }

    private synchronized Process start(ProcessBuilder builder) throws IOException {
        Process process = builder.start();
        onClose(() -> {
            // Redis forks to rewrite its log.
            List<ProcessHandle> children = process.descendants().toList();
            process.destroyForcibly().waitFor();
            children.forEach(ProcessHandle::destroyForcibly);
        });
        return process;
    }

    synchronized void onClose(AutoCloseable stop) {
        stops.push(stop);
    }

    /** Ends the processes, the latest first. */
    @Override
    public synchronized void close() {
        while (!stops.isEmpty()) {
            try {
                stops.pop().close();
            } catch (Exception e) {
                System.err.println("A process may still run: " + e);
            }
        }
    }
}

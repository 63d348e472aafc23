package io.muster.service.soak;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterNode;
import io.muster.OverloadedException;
import io.muster.testing.scale.Timeouts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** A {@link Shop} in a process of its own, which answers each line of its input with one line. Thread-safe. */
final class ShopProcess {
    static final String REFUSED = "refused ";
    static final String FAILED = "failed ";

    /** The image's flag, with the memory and the collector that a JVM finds in a container of 512 MB. */
    private static final List<String> FLAGS = List.of("-XX:MaxRAM=512m", "-XX:MaxRAMPercentage=70", "-XX:+UseSerialGC");

    /** The heap that stands for the runtime and the application, which this process lacks. */
    static final byte[] BALLAST = new byte[48 << 20];

    private static final int VALUE_BYTES = 48 << 10;

    /** So few entities leave most shards to failures and history. */
    private static final int ACCOUNTS = 3;

    private final Process process;

    ShopProcess(String id, int port, String peers, Path data, String build, boolean joins) throws IOException {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(FLAGS);
        // The optimizing compilers of three nodes would take the processors of a small machine.
        command.addAll(List.of(
                "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:+DisplayVMOutputToStderr",
                "-Dbuild=" + build,
                "-cp",
                System.getProperty("java.class.path")));
        command.addAll(List.of(ShopProcess.class.getName(), id, "" + port, peers, data.toString(), "" + joins));
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(log(id).toFile()))
                .start();
    }

    static Path log(String id) {
        return Path.of("target", "soak-" + id + ".log");
    }

    synchronized String ask(String line) {
        try {
            process.outputWriter().append(line).append('\n').flush();
            return Objects.requireNonNullElse(process.inputReader().readLine(), FAILED + "the process has ended");
        } catch (IOException e) {
            return FAILED + e;
        }
    }

    void stop() throws IOException, InterruptedException {
        synchronized (this) {
            process.outputWriter().close();
        }
        assertTrue(process.waitFor(Timeouts.scale(2), TimeUnit.MINUTES), "a node has not stopped");
    }

    void kill() {
        process.destroyForcibly().onExit().join();
    }

    public static void main(String[] arguments) throws IOException {

        Shop shop = new Shop(
                MusterNode.builder()
                        .nodeId(arguments[0])
                        .host("127.0.0.1")
                        .port(Integer.parseInt(arguments[1]))
                        .peers(arguments[2])
                        .dataDirectory(Path.of(arguments[3]))
                        .property("muster.bootstrap.join", arguments[4]),
                VALUE_BYTES,
                ACCOUNTS);
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            String answer;
            try {
                answer = String.valueOf(answer(shop, line.split(" ", -1)));
            } catch (OverloadedException e) {
                answer = REFUSED + e.getMessage();
            } catch (RuntimeException e) {
                answer = FAILED + e;
            }
            System.out.println(answer.replace('\n', ' '));
        }
        shop.services().close();
    }

    private static Object answer(Shop shop, String[] words) {
        return switch (words[0]) {
            case "ready" -> shop.ready();
            case "call" -> shop.call(Shop.Kind.valueOf(words[1]), Integer.parseInt(words[2]));
            case "keeps" ->
                shop.keeps(Shop.Kind.valueOf(words[1]), Integer.parseInt(words[2]), Long.parseLong(words[3]));
            case "build" -> shop.write(0, false).split(" ", -1)[1];
            case "metric" -> shop.metric(words[1]);
            case "backup" -> shop.services().backup(OutputStream.nullOutputStream(), Timeouts.minutes(3)) != null;
            case "heap" -> liveHeap() >> 20;
            default -> throw new IllegalArgumentException(words[0]);
        };
    }

    private static long liveHeap() {
        System.gc();
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
    }
}

package io.muster.bench.compare;

import com.sun.management.ThreadMXBean;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.testing.process.Verdict;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The program of one node. It answers each line of its input with one line, and ends with its input. */
public final class ContenderProcess {
    static final String ANSWER = "= ";

    private final Contender node;
    private final FrontEnd frontEnd;
    /** The node, or its {@link Forwarder}. */
    private Contender entrance;

    private @Nullable TailRecording recording;
    private @Nullable Offer offer;

    /** An open loop on a thread of its own, so that it can be ended early. */
    private record Offer(OpenLoop loop, Future<Arrivals> result) {}

    private ContenderProcess(Contender node) throws IOException {
        this.node = node;
        this.frontEnd = new FrontEnd(node);
        this.entrance = node;
    }

    /**
     * Runs a node.
     *
     * @param args the system, the node's number, the ports of all nodes and the data directory
     */
    @SuppressWarnings("CatchAndPrintStackTrace") // The standard error stream is the node's log.
    public static void main(String[] args) {
        PrintStream answers = System.out;
        System.setOut(System.err);
        try {
            NodeSetup setup = new NodeSetup(
                    Integer.parseInt(args[1]),
                    Arrays.stream(args[2].split(",", -1)).map(Integer::valueOf).toList(),
                    Path.of(args[3]));
            ContenderProcess process =
                    new ContenderProcess(Entrant.valueOf(args[0]).start(setup));
            BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                answers.println(ANSWER + process.answer(line.split(" ", -1)));
            }
        } catch (Exception | LinkageError e) {
            e.printStackTrace();
        }
        // The data is discarded, so no system needs an orderly stop.
        Runtime.getRuntime().halt(0);
    }

    private Object answer(String[] words) throws Exception {
        return switch (words[0]) {
            case "leads" -> node.leads();
            case "applied" -> node.applied();
            case "rest" -> {
                node.rest(Boolean.parseBoolean(words[1]));
                yield true;
            }
            case "allocated" -> ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getTotalThreadAllocatedBytes();
            case "compiling" -> ManagementFactory.getCompilationMXBean().getTotalCompilationTime();
            case "snapshots" -> node.snapshots();
            case "leaderships" -> node.leaderships();
            case "offer" -> {
                offer = offer(words);
                yield true;
            }
            case "slow" -> Objects.requireNonNull(offer).loop.slow();
            case "abandon" -> {
                Objects.requireNonNull(offer).loop.abandon();
                yield true;
            }
            case "arrivals" -> Objects.requireNonNull(offer).result.get().format();
            case "forward" -> {
                int port = Integer.parseInt(words[1]);
                entrance = port == frontEnd.port() ? node : new Forwarder(node, port);
                yield true;
            }
            case "record" -> {
                recording = new TailRecording();
                yield true;
            }
            case "recorded" -> {
                Objects.requireNonNull(recording)
                        .finish(Path.of(String.join(" ", List.of(words).subList(1, words.length))));
                yield true;
            }
            case "capacity" ->
                PeakLoad.capacity(writer(words[1]), Duration.parse(words[2])).format();
            case "peak" ->
                new PeakLoad(writer(words[1]), Duration.parse(words[2]))
                        .offer(Double.parseDouble(words[3]), Double.parseDouble(words[4]))
                        .format();
            case "port" -> frontEnd.port();
            default ->
                run(entrance, Scenario.parse(words[0]), Duration.parse(words[1]), Duration.parse(words[2]))
                        .format();
        };
    }

    /** Returns a write of the given size. A peer's caller gives up after the same time as Muster's. */
    private Supplier<Verdict> writer(String bytes) {
        byte[] command = new byte[Integer.parseInt(bytes)];
        new SplittableRandom(1).nextBytes(command);
        return () -> {
            try {
                if (node instanceof MusterContender) {
                    node.write(command);
                } else {
                    node.writeAsync(command).get(Contender.TIMEOUT_SECONDS, TimeUnit.SECONDS);
                }
                return Verdict.OK;
            } catch (MusterException e) {
                return e.outcome() == Outcome.DEFINITE ? Verdict.DEFINITE : Verdict.UNKNOWN;
            } catch (Exception e) {
                return e.getCause() instanceof RejectedExecutionException ? Verdict.DEFINITE : Verdict.UNKNOWN;
            }
        };
    }

    private Offer offer(String[] words) {
        OpenLoop loop = new OpenLoop(
                entrance,
                Integer.parseInt(words[1]),
                Duration.parse(words[3]),
                Duration.parse(words[4]),
                OpenLoop.EarlyEnd.valueOf(words[5]));
        FutureTask<Arrivals> result = new FutureTask<>(() -> loop.requests(Integer.parseInt(words[2])));
        Thread.ofPlatform().name("generator").start(result);
        return new Offer(loop, result);
    }

    private static Sample run(Contender node, Scenario scenario, Duration warmUp, Duration length) throws Exception {
        return scenario.origin() == Scenario.Origin.OPEN_LOOP
                ? LocalLoad.openLoop(node, scenario, warmUp, length)
                : LocalLoad.closedLoop(node, scenario, warmUp, length);
    }
}

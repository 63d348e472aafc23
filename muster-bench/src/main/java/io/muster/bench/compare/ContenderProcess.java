package io.muster.bench.compare;

import com.sun.management.ThreadMXBean;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;

/** The program of one node. It answers each line of its input with one line, and ends with its input. */
public final class ContenderProcess {
    static final String ANSWER = "= ";

    private ContenderProcess() {}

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
            Contender node = Entrant.valueOf(args[0]).start(setup);
            FrontEnd frontEnd = new FrontEnd(node);
            BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                answers.println(ANSWER + answer(node, frontEnd, line.split(" ", -1)));
            }
        } catch (Exception | LinkageError e) {
            e.printStackTrace();
        }
        // The data is discarded, so no system needs an orderly stop.
        Runtime.getRuntime().halt(0);
    }

    private static Object answer(Contender node, FrontEnd frontEnd, String[] words) throws Exception {
        return switch (words[0]) {
            case "leads" -> node.leads();
            case "applied" -> node.applied();
            case "rest" -> {
                node.rest(Boolean.parseBoolean(words[1]));
                yield true;
            }
            case "allocated" -> ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getTotalThreadAllocatedBytes();
            case "snapshots" -> node.snapshots();
            case "arrivals" ->
                LocalLoad.requests(node, Integer.parseInt(words[1]), Duration.parse(words[2]), Duration.parse(words[3]))
                        .format();
            case "port" -> frontEnd.port();
            default ->
                run(node, Scenario.parse(words[0]), Duration.parse(words[1]), Duration.parse(words[2]))
                        .format();
        };
    }

    private static Sample run(Contender node, Scenario scenario, Duration warmUp, Duration length) throws Exception {
        return scenario.origin() == Scenario.Origin.OPEN_LOOP
                ? LocalLoad.openLoop(node, scenario, warmUp, length)
                : LocalLoad.closedLoop(node, scenario, warmUp, length);
    }
}

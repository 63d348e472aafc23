package io.muster.bench;

import io.muster.MusterNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Compares writes through a client with writes through a follower, in interleaved rounds, and measures what idle
 * clients cost the leader. The three members and the writing client are processes of their own.
 *
 * <p>Arguments: a directory for the data, then optionally the number of rounds and the seconds of each.
 */
public final class ClientsBenchmark {
    private static final int IDLE_CLIENTS = 500;
    private static final int WARM_UP_SECONDS = 10;
    private static final Duration SETTLE = Duration.ofSeconds(10);

    private ClientsBenchmark() {}

    /**
     * Runs both measurements and prints them.
     *
     * @param arguments see the class comment
     * @throws IOException if a node cannot be started, or exits
     * @throws InterruptedException if a wait is interrupted
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        if (arguments.length < 1 || !Stream.of(arguments).skip(1).allMatch(number -> number.matches("[1-9]\\d{0,3}"))) {
            System.err.println("usage: ClientsBenchmark DIRECTORY [ROUNDS [SECONDS]]");
            System.exit(2);
        }
        Path directory = Path.of(arguments[0], "clients");
        int rounds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 7;
        int seconds = arguments.length > 2 ? Integer.parseInt(arguments[2]) : 2;
        NodeProcesses.clear(directory);
        List<Integer> ports = NodeProcesses.ports();
        List<BenchmarkProcess> nodes = new ArrayList<>();
        try {
            for (int i = 0; i < ports.size(); i++) {
                nodes.add(new BenchmarkProcess(NodeProcesses.start(ClientsNode.class, i, ports, directory, "voter")));
            }
            int leader = Integer.parseInt(ask(nodes.getFirst(), "leader").substring(1)) - 1;
            BenchmarkProcess client =
                    new BenchmarkProcess(NodeProcesses.start(ClientsNode.class, 0, ports, directory, "client"));
            nodes.add(client);
            compare(client, nodes.get((leader + 1) % ports.size()), rounds, seconds);
            client.kill();
            idle(nodes.get(leader), "127.0.0.1:" + ports.get(leader));
        } finally {
            nodes.forEach(BenchmarkProcess::kill);
        }
    }

    private static String ask(BenchmarkProcess node, String question) throws IOException {
        node.say(question);
        return node.hear();
    }

    private static long number(BenchmarkProcess node, String question) throws IOException {
        return Long.parseLong(ask(node, question));
    }

    private static void compare(BenchmarkProcess client, BenchmarkProcess follower, int rounds, int seconds)
            throws IOException {
        for (BenchmarkProcess node : List.of(client, follower, client, follower)) {
            number(node, "write 64 " + WARM_UP_SECONDS);
        }
        for (int callers : new int[] {1, 16, 256}) {
            String load = "write " + callers + " " + seconds;
            List<Double> ratios = new ArrayList<>();
            List<Double> rates = new ArrayList<>();
            for (int round = 0; round < rounds; round++) {
                boolean clientFirst = round % 2 == 0;
                double first = number(clientFirst ? client : follower, load);
                double second = number(clientFirst ? follower : client, load);
                ratios.add(clientFirst ? first / second : second / first);
                rates.add((clientFirst ? first : second) / seconds);
            }
            System.out.printf(
                    Locale.ROOT,
                    "%d callers: client / follower = %s, target 0.9; writes a second through the client: %s%n",
                    callers,
                    Rounds.summary(ratios),
                    Rounds.summary(rates));
        }
    }

    private static void idle(BenchmarkProcess leader, String address) throws IOException, InterruptedException {
        Thread.sleep(SETTLE);
        long memory = number(leader, "memory");
        long threads = number(leader, "threads");
        List<MusterNode> clients = new ArrayList<>();
        try {
            while (clients.size() < IDLE_CLIENTS) {
                clients.add(ClientsNode.start(MusterNode.builder().peers(address), "client"));
                clients.getLast().awaitLeader(ClientsNode.TIMEOUT);
            }
            long processor = number(leader, "processor");
            Thread.sleep(SETTLE);
            processor = number(leader, "processor") - processor;
            System.out.printf(
                    Locale.ROOT,
                    "%d idle clients cost the leader %d threads and %.0f kB each (heap and direct buffers), target"
                            + " under 100; it uses %.1f %% of a core%n",
                    number(leader, "clients"),
                    number(leader, "threads") - threads,
                    (number(leader, "memory") - memory) / 1e3 / IDLE_CLIENTS,
                    100.0 * processor / SETTLE.toMillis());
        } finally {
            clients.forEach(MusterNode::close);
        }
    }
}

package io.muster.bench.compare;

import io.muster.testing.process.Verdict;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * Adds one to a counter of the example, on a random node. It keeps its connections, and is far cheaper than the JDK's
 * client, which would take the cores from the nodes.
 */
final class HttpCaller implements Supplier<Verdict>, AutoCloseable {
    static final String COUNTER = "/counters/bench";

    private static final int TIMEOUT_MILLIS = 15_000;
    private static final int BUFFER = 512;
    private static final String LENGTH = "content-length:";
    private static final byte[] REQUEST = ("POST " + COUNTER
                    + "/add?delta=1 HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n")
            .getBytes(StandardCharsets.US_ASCII);

    private record Connection(Socket socket, InputStream in) {}

    private record Node(int port, Deque<Connection> idle) {}

    private final List<Node> nodes;
    private final LongAdder timeouts = new LongAdder();

    HttpCaller(List<Integer> ports) {
        this.nodes = ports.stream()
                .map(port -> new Node(port, new ConcurrentLinkedDeque<>()))
                .toList();
    }

    @Override
    public Verdict get() {
        Node node = nodes.get(ThreadLocalRandom.current().nextInt(nodes.size()));
        Connection connection = node.idle.pollFirst();
        try {
            connection = connection == null ? connect(node.port) : connection;
        } catch (IOException notSent) {
            return Verdict.DEFINITE;
        }
        try {
            connection.socket.getOutputStream().write(REQUEST);
            int status = readAnswer(connection.in);
            node.idle.addFirst(connection);
            return status == 200 ? Verdict.OK : status == 503 ? Verdict.DEFINITE : Verdict.UNKNOWN;
        } catch (IOException lost) {
            timeouts.add(lost instanceof SocketTimeoutException ? 1 : 0);
            close(connection.socket);
            return Verdict.UNKNOWN;
        }
    }

    /** Returns how many of the unknown outcomes arose because this caller had stopped waiting. */
    long timeouts() {
        return timeouts.sum();
    }

    private static Connection connect(int port) throws IOException {
        Socket socket = new Socket();
        try {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.setTcpNoDelay(true);
            return new Connection(socket, new BufferedInputStream(socket.getInputStream(), BUFFER));
        } catch (IOException e) {
            close(socket);
            throw e;
        }
    }

    /** Reads a whole answer, and returns its status. */
    private static int readAnswer(InputStream in) throws IOException {
        int status = Integer.parseInt(readLine(in).split(" ", -1)[1]);
        int length = -1;
        for (String header = readLine(in); !header.isEmpty(); header = readLine(in)) {
            if (header.toLowerCase(Locale.ROOT).startsWith(LENGTH)) {
                length = Integer.parseInt(header.substring(LENGTH.length()).strip());
            }
        }
        if (length < 0) {
            throw new IOException("the answer has no length");
        }
        in.skipNBytes(length);
        return status;
    }

    private static String readLine(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException();
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // The call's verdict does not depend on it.
        }
    }

    @Override
    public void close() {
        nodes.forEach(node -> node.idle.forEach(connection -> close(connection.socket)));
    }
}

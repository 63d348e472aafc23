package io.muster.bench.alternatives;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * HTTP callers that each send a request when they have the answer to their last one. They share one thread, because
 * the JDK's client would take the cores from the nodes.
 */
final class HttpCallers implements AutoCloseable {
    private static final String LENGTH = "\r\nContent-Length: ";
    private static final String BLANK_LINE = "\r\n\r\n";
    private static final int ANSWER_MAX = 1 << 16;

    private final Selector selector = Selector.open();
    private final List<Connection> connections = new ArrayList<>();
    private final int callers;

    /** The calls that succeeded in a second, all that succeeded, and all that failed. */
    record Sample(double rate, long succeeded, long failed) {}

    private record Connection(int number, SocketChannel channel, ByteBuffer answer) {}

    /** Spreads the callers over the ports. A single caller takes the ports in turn. */
    HttpCallers(List<Integer> ports, int callers) throws IOException {
        this.callers = callers;
        for (int i = 0; i < Math.max(callers, ports.size()); i++) {
            SocketChannel channel = SocketChannel.open(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(i % ports.size())));
            connections.add(new Connection(i, channel, ByteBuffer.allocate(ANSWER_MAX)));
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true)
                    .configureBlocking(false)
                    .register(selector, SelectionKey.OP_READ, connections.getLast());
        }
    }

    /** Sends requests for a time, and waits for the last answers. */
    Sample run(Supplier<String> request, Duration length) throws IOException {
        long begin = System.nanoTime();
        for (Connection first : connections.subList(0, callers)) {
            send(first, request.get());
        }
        long succeeded = 0;
        long failed = 0;
        for (int open = callers; open > 0; selector.selectedKeys().clear()) {
            if (selector.select(Worker.TIMEOUT.toMillis()) == 0) {
                throw new IOException(open + " requests have no answer after " + Worker.TIMEOUT.toSeconds() + " s");
            }
            for (SelectionKey key : selector.selectedKeys()) {
                Connection ready = (Connection) key.attachment();
                int status = receive(ready);
                if (status == 0) {
                    continue;
                }
                succeeded += status == 200 ? 1 : 0;
                failed += status == 200 ? 0 : 1;
                if (System.nanoTime() - begin < length.toNanos()) {
                    send(
                            callers == 1 ? connections.get((ready.number + 1) % connections.size()) : ready,
                            request.get());
                } else {
                    open--;
                }
            }
        }
        return new Sample(succeeded * 1e9 / (System.nanoTime() - begin), succeeded, failed);
    }

    private static void send(Connection to, String request) throws IOException {
        to.answer.clear();
        ByteBuffer bytes = ByteBuffer.wrap(request.getBytes(StandardCharsets.US_ASCII));
        while (bytes.hasRemaining()) {
            to.channel.write(bytes);
        }
    }

    /** Reads from a connection, and returns the status of its answer, or 0 while that is incomplete. */
    @SuppressWarnings("ByteBufferBackingArray") // the buffer is allocated on the heap
    private static int receive(Connection from) throws IOException {
        if (from.channel.read(from.answer) < 0) {
            throw new EOFException("a node has closed a connection");
        }
        String text = new String(from.answer.array(), 0, from.answer.position(), StandardCharsets.ISO_8859_1);
        int body = text.indexOf(BLANK_LINE) + BLANK_LINE.length();
        int length = text.indexOf(LENGTH) + LENGTH.length();
        if (body < BLANK_LINE.length()) {
            return 0;
        } else if (length < LENGTH.length()) {
            throw new IOException("an answer has no length: " + text);
        }
        int bytes = Integer.parseInt(text, length, text.indexOf('\r', length), 10);
        return text.length() < body + bytes ? 0 : Integer.parseInt(text, 9, 12, 10);
    }

    @Override
    public void close() throws IOException {
        for (Connection each : connections) {
            each.channel.close();
        }
        selector.close();
    }
}

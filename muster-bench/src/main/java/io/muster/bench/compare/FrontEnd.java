package io.muster.bench.compare;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A pipelined TCP server in front of a node's asynchronous API, and its client.
 *
 * <p>A request is a length and that many bytes of a command; length 0 is a read. A reply is one byte, 0 for success.
 */
final class FrontEnd {
    private static final int BUFFER = 1 << 16;

    private final Contender node;
    private final ServerSocket server;

    FrontEnd(Contender node) throws IOException {
        this.node = node;
        this.server = new ServerSocket(0, NodeSetup.NODES, InetAddress.getLoopbackAddress());
        Thread.ofPlatform().name("front-end").daemon().start(this::accept);
    }

    int port() {
        return server.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = server.accept();
                Thread.ofPlatform().name("front-end-in").daemon().start(() -> serveAndClose(socket));
            }
        } catch (IOException e) {
            throw new IllegalStateException("the front end failed", e);
        }
    }

    private void serveAndClose(Socket socket) {
        try (socket) {
            serve(socket);
        } catch (EOFException clientIsDone) {
            // The next scenario connects again.
        } catch (Exception e) {
            throw new IllegalStateException("the front end failed", e);
        }
    }

    private void serve(Socket socket) throws Exception {
        socket.setTcpNoDelay(true);
        Semaphore replies = new Semaphore(0);
        AtomicInteger failed = new AtomicInteger();
        OutputStream out = socket.getOutputStream();
        Thread writer = Thread.ofPlatform().name("front-end-out").daemon().start(() -> reply(out, replies, failed));
        try {
            DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER));
            while (true) {
                byte[] command = new byte[in.readInt()];
                in.readFully(command);
                CompletableFuture<?> call = command.length == 0 ? node.readAsync() : node.writeAsync(command);
                var unused = call.whenComplete((result, failure) -> {
                    if (failure != null) {
                        failed.incrementAndGet();
                    }
                    replies.release();
                });
            }
        } finally {
            writer.interrupt();
        }
    }

    private static void reply(OutputStream out, Semaphore replies, AtomicInteger failed) {
        byte[] bytes = new byte[BUFFER];
        try {
            while (true) {
                replies.acquire();
                int count = 1 + replies.drainPermits();
                bytes = count > bytes.length ? new byte[count] : bytes;
                int failures = Math.min(count, failed.get());
                failed.addAndGet(-failures);
                Arrays.fill(bytes, 0, failures, (byte) 1);
                Arrays.fill(bytes, failures, count, (byte) 0);
                out.write(bytes, 0, count);
            }
        } catch (InterruptedException | IOException connectionEnded) {
            Thread.currentThread().interrupt();
        }
    }

    /** Keeps as many requests open as the scenario has callers, and measures the throughput. */
    static Sample load(int port, Scenario scenario, Duration warmUp, Duration length) throws IOException {
        int size = Integer.BYTES + (scenario.reads() ? 0 : scenario.bytes());
        ByteBuffer requests = ByteBuffer.allocate(size * scenario.callers());
        for (int i = 0; i < scenario.callers(); i++) {
            requests.putInt(i * size, size - Integer.BYTES);
        }
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(Contender.TIMEOUT_SECONDS * 1000);
            InputStream in = socket.getInputStream();
            byte[] replies = new byte[scenario.callers()];
            long from = System.nanoTime() + warmUp.toNanos();
            long calls = 0;
            long measured = 0;
            socket.getOutputStream().write(requests.array());
            for (int open = scenario.callers(); open > 0; ) {
                int count = receive(in, replies);
                long elapsed = System.nanoTime() - from;
                calls += count;
                if (elapsed < length.toNanos()) {
                    measured += elapsed < 0 ? 0 : count;
                    socket.getOutputStream().write(requests.array(), 0, count * size);
                } else {
                    open -= count;
                }
            }
            return Sample.of(calls, measured, length.toNanos());
        }
    }

    private static int receive(InputStream in, byte[] replies) throws IOException {
        int count = in.read(replies);
        boolean failed = count < 0;
        for (int i = 0; i < count; i++) {
            failed |= replies[i] != 0;
        }
        if (failed) {
            throw new IOException("a call through the front end failed");
        }
        return count;
    }
}

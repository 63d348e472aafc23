package io.muster.bench.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The least work that a quorum commit needs: group commit over sockets, without Raft.
 *
 * <p>Node 0 sends each batch to the others, syncs it, and waits for the first acknowledgement. A follower syncs the
 * bytes that have arrived and acknowledges their total. The log is a zero-filled file that is written in a circle.
 * A read is an empty command, and bytes that are all zero need no sync.
 */
final class FloorContender implements Contender {
    private static final int FILE_BYTES = 64 << 20;
    private static final int BUFFER = 1 << 20;
    private static final int BATCH = 1024;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Call(byte[] command, CompletableFuture<Long> result) {}

    private final BlockingQueue<Call> calls = new LinkedBlockingQueue<>();
    private final AtomicLong count = new AtomicLong();
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER);
    private final ByteBuffer zeros = ByteBuffer.allocateDirect(BUFFER);
    private final NodeSetup setup;
    private final FileChannel file;
    private long position;

    FloorContender(NodeSetup setup) throws IOException {
        this.setup = setup;
        file = FileChannel.open(setup.directory().resolve("log"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);

        while (file.size() < FILE_BYTES) {
            file.write(buffer.clear());
        }
        file.force(true);
        Thread.ofPlatform().name("floor").daemon().start(this::run);
    }

    private void run() {
        try {
            if (leads()) {
                lead();
            } else {
                follow();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void lead() throws IOException, InterruptedException {
        Selector selector = Selector.open();
        List<SocketChannel> followers = List.of(connect(1, selector), connect(2, selector));
        List<Call> batch = new ArrayList<>();
        long sent = 0;
        long acknowledged = 0;
        while (true) {
            batch.add(calls.take());
            calls.drainTo(batch, BATCH);
            buffer.clear();
            batch.forEach(call -> buffer.putInt(call.command.length).put(call.command));
            sent += buffer.flip().limit();
            for (SocketChannel follower : followers) {
                for (buffer.rewind(); buffer.hasRemaining(); ) {
                    follower.write(buffer);
                }
            }
            sync();
            while (acknowledged < sent) {
                acknowledged = Math.max(acknowledged, awaitAcknowledgement(selector));
            }
            batch.forEach(call -> call.result.complete(count.addAndGet(call.command.length == 0 ? 0 : 1)));
            batch.clear();
        }
    }

    private static long awaitAcknowledgement(Selector selector) throws IOException {
        long highest = 0;
        selector.select();
        for (SelectionKey key : selector.selectedKeys()) {
            ByteBuffer in = (ByteBuffer) key.attachment();
            if (((SocketChannel) key.channel()).read(in) < 0) {
                throw new IOException("a follower has ended");
            }
            for (in.flip(); in.remaining() >= Long.BYTES; ) {
                highest = Math.max(highest, in.getLong());
            }
            in.compact();
        }
        selector.selectedKeys().clear();
        return highest;
    }

    private SocketChannel connect(int node, Selector selector) throws IOException, InterruptedException {
        for (int attempt = 0; ; attempt++) {
            try {
                SocketChannel channel = SocketChannel.open(new InetSocketAddress(
                        InetAddress.getLoopbackAddress(), setup.ports().get(node)));
                channel.socket().setTcpNoDelay(true);
                channel.configureBlocking(false)
                        .register(selector, SelectionKey.OP_READ, ByteBuffer.allocateDirect(4096));
                return channel;
            } catch (IOException e) {
                if (attempt > TIMEOUT_SECONDS * 10) {
                    throw e;
                }
                Thread.sleep(100);
            }
        }
    }

    private void follow() throws IOException {
        try (ServerSocketChannel server = ServerSocketChannel.open()
                        .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), setup.port()));
                SocketChannel leader = server.accept()) {
            leader.socket().setTcpNoDelay(true);
            ByteBuffer acknowledgement = ByteBuffer.allocateDirect(Long.BYTES);
            for (long received = 0; leader.read(buffer.clear()) > 0; ) {
                received += buffer.flip().limit();
                sync();
                leader.write(acknowledgement.clear().putLong(received).flip());
            }
        }
    }

    private void sync() throws IOException {
        if (buffer.rewind().mismatch(zeros.limit(buffer.limit())) < 0) {
            return;
        }
        position = position + BUFFER > FILE_BYTES ? 0 : position;
        for (buffer.rewind(); buffer.hasRemaining(); ) {
            position += file.write(buffer, position);
        }
        file.force(false);
    }

    @Override
    public boolean leads() {
        return setup.number() == 0;
    }

    @Override
    public long applied() {
        return count.get();
    }

    @Override
    public CompletableFuture<?> writeAsync(byte[] command) {
        Call call = new Call(command, new CompletableFuture<>());
        calls.add(call);
        return call.result;
    }

    @Override
    public CompletableFuture<?> readAsync() {
        return writeAsync(new byte[0]);
    }

    @Override
    public boolean readsOnFollowers() {
        return false;
    }
}

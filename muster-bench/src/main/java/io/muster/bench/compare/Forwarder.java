package io.muster.bench.compare;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** A follower of a system that does not forward calls. It sends them to the leader's {@link FrontEnd}, in batches. */
final class Forwarder implements Contender {
    private static final byte[] READ = {};

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Call(byte[] command, CompletableFuture<Boolean> result) {}

    private final BlockingQueue<Call> unsent = new LinkedBlockingQueue<>();
    private final Queue<Call> sent = new ConcurrentLinkedQueue<>();
    private final Contender node;
    private final Socket socket;

    Forwarder(Contender node, int port) throws IOException {
        this.node = node;
        this.socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        Thread.ofPlatform().name("forward-out").daemon().start(this::send);
        Thread.ofPlatform().name("forward-in").daemon().start(this::receive);
    }

    private void send() {
        try {
            DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
            while (true) {
                for (Call call = unsent.take(); call != null; call = unsent.poll()) {
                    sent.add(call);
                    out.writeInt(call.command.length);
                    out.write(call.command);
                }
                out.flush();
            }
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException("cannot send to the leader", e);
        }
    }

    private void receive() {
        byte[] replies = new byte[1 << 16];
        try {
            InputStream in = socket.getInputStream();
            for (int count = in.read(replies); count >= 0; count = in.read(replies)) {
                for (int i = 0; i < count; i++) {
                    if (replies[i] == 0) {
                        sent.remove().result.complete(true);
                    } else {
                        sent.remove().result.completeExceptionally(new IOException("a call failed in the leader"));
                    }
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException("cannot receive from the leader", e);
        }
    }

    @Override
    public boolean leads() {
        return node.leads();
    }

    @Override
    public long applied() {
        return node.applied();
    }

    @Override
    public CompletableFuture<?> writeAsync(byte[] command) {
        Call call = new Call(command, new CompletableFuture<>());
        unsent.add(call);
        return call.result;
    }

    @Override
    public CompletableFuture<?> readAsync() throws Exception {
        return node.readsOnFollowers() ? node.readAsync() : writeAsync(READ);
    }
}

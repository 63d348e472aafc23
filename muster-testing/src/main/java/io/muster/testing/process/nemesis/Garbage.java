package io.muster.testing.process.nemesis;

import io.muster.testing.process.Nemesis;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.Scene;
import io.muster.testing.process.Strike;
import io.muster.wire.ClusterId;
import io.muster.wire.FormatNumber;
import io.muster.wire.FrameKind;
import io.muster.wire.HandshakeInfo;
import io.muster.wire.Hello;
import io.muster.wire.HelloCodec;
import io.muster.wire.NodeKey;
import io.muster.wire.WireVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Sends invalid traffic to the cluster port of every node: random bytes, HTTP, a truncated handshake, a handshake from
 * another cluster, absurd lengths, and idle connections. Verifies that the nodes close every such connection and that
 * the leader and term do not change.
 *
 * @param silent number of idle connections to each node; more than a node accepts
 */
public record Garbage(int silent) implements Nemesis {
    private static final int TIMEOUT_MILLIS = 30_000;
    /**
     * The number of idle connections that this fault opens to a node from each loopback source address. The number is
     * kept low so that these connections do not block handshakes between the real nodes.
     */
    private static final int PER_ADDRESS = 10;

    private static final int ADDRESSES = 200;

    @Override
    public String kind() {
        return "garbage";
    }

    @Override
    public Strike strike(Scene scene) {
        NodeProcess leader = scene.cluster().leader();
        String term = leader.statusField("term");
        int closed = 0;
        for (NodeProcess node : scene.cluster().nodes()) {
            List<Socket> sockets = new ArrayList<>();
            try {
                for (byte[] bytes : garbage(scene)) {
                    sockets.add(dial(node, sockets.size(), bytes));
                }
                for (int i = 0; i < silent; i++) {
                    sockets.add(dial(node, sockets.size(), new byte[0]));
                }
                scene.progress().await(Target.WRITES);
                for (Socket socket : sockets) {
                    awaitClosed(node, socket);
                    closed++;
                }
            } finally {
                sockets.forEach(Garbage::close);
            }
        }
        scene.cluster().awaitReady();
        NodeProcess now = scene.cluster().leader();
        String then = now.statusField("term");
        Scene.demand(
                now == leader && then.equals(term),
                "invalid traffic changed the leader or term: " + leader.id() + " in term " + term + ", then " + now.id()
                        + " in term " + then);
        return new Strike.Happened(closed + " invalid connections, all closed by the nodes");
    }

    private static List<byte[]> garbage(Scene scene) {
        List<byte[]> all = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            byte[] random = new byte[1 + scene.random().nextInt(8 << 10)];
            scene.random().nextBytes(random);
            all.add(random);
        }
        all.add("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        byte[] hello = hello();
        all.add(withMagic(hello));
        for (int cut : new int[] {1, 4, 5, 20, hello.length - 1}) {
            all.add(withMagic(Arrays.copyOf(hello, cut)));
        }
        for (int length : new int[] {Integer.MAX_VALUE, -1, Integer.MIN_VALUE, 0, 64 << 20}) {
            byte[] frame = hello.clone();
            ByteBuffer.wrap(frame).putInt(0, length);
            all.add(withMagic(frame));
        }
        for (int i = 0; i < 20; i++) {
            byte[] flipped = hello.clone();
            flipped[scene.random().nextInt(flipped.length)] ^=
                    (byte) (1 << scene.random().nextInt(8));
            all.add(withMagic(flipped));
        }
        return all;
    }

    /** Returns a well-formed handshake frame that claims to come from a node of another cluster. */
    private static byte[] hello() {
        Hello hello = new Hello(
                WireVersion.MIN,
                WireVersion.MAX,
                new ClusterId(4711, 4712),
                "strangers",
                "stranger",
                NodeKey.of("stranger"),
                1,
                Hello.CONTROL,
                "",
                64 << 20,
                8 << 20,
                300,
                3_000,
                0,
                FormatNumber.CURRENT,
                HandshakeInfo.NONE);
        ByteBuffer frame = HelloCodec.encode(hello, FrameKind.HELLO);
        byte[] bytes = new byte[frame.remaining()];
        frame.get(bytes);
        return bytes;
    }

    private static byte[] withMagic(byte[] frame) {
        return ByteBuffer.allocate(WireVersion.MAGIC_BYTES + frame.length)
                .putLong(WireVersion.MAGIC)
                .put(frame)
                .array();
    }

    private static Socket dial(NodeProcess node, int number, byte[] bytes) {
        Socket socket = new Socket();
        try {
            if (System.getProperty("os.name").startsWith("Linux")) {
                // All of 127/8 is loopback, so connections can come from many addresses.
                byte[] address = {127, 0, 1, (byte) (1 + number / PER_ADDRESS % ADDRESSES)};
                socket.bind(new InetSocketAddress(InetAddress.getByAddress(address), 0));
            }
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.clusterPort()), TIMEOUT_MILLIS);
        } catch (IOException e) {
            close(socket);
            throw new UncheckedIOException("cannot connect to the cluster port of node " + node.id(), e);
        }
        try {
            socket.getOutputStream().write(bytes);
        } catch (IOException closedAlready) {
            // awaitClosed() checks the connection later.
        }
        return socket;
    }

    private static void awaitClosed(NodeProcess node, Socket socket) {
        byte[] goodbye = new byte[1 << 10];
        try {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            while (socket.getInputStream().read(goodbye) >= 0) {
                // Discard any refusal message.
            }
        } catch (SocketTimeoutException e) {
            throw new AssertionError("node " + node.id() + " did not close an invalid connection", e);
        } catch (IOException reset) {
            // A reset also counts as closed.
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

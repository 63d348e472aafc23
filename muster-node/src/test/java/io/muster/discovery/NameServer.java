package io.muster.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;

/** A name server on loopback. Its SRV records have the given ports, and their target has the address 127.0.0.1. */
final class NameServer implements AutoCloseable {
    private static final int HEADER_BYTES = 12;
    private static final short A = 1;
    private static final short SRV = 33;

    volatile List<Integer> ports = List.of();
    private final DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());

    NameServer() throws IOException {
        Thread.ofPlatform().daemon().start(this::serve);
    }

    String address() {
        return "127.0.0.1:" + socket.getLocalPort();
    }

    private void serve() {
        try {
            while (true) {
                DatagramPacket packet = new DatagramPacket(new byte[512], 512);
                socket.receive(packet);
                ByteBuffer message = ByteBuffer.wrap(packet.getData()).position(packet.getLength());
                answer(message);
                packet.setLength(message.position());
                socket.send(packet);
            }
        } catch (IOException e) {
            if (!socket.isClosed()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Turns a query, which ends with its type and class, into the response. */
    private void answer(ByteBuffer message) {
        short type = message.getShort(message.position() - 4);
        List<byte[]> records =
                switch (type) {
                    case A -> List.of(new byte[] {127, 0, 0, 1});
                    case SRV -> ports.stream().map(NameServer::service).toList();
                    default -> List.of();
                };
        message.putShort(2, (short) (records.isEmpty() ? 0x8583 : 0x8580)).putShort(6, (short) records.size());
        for (byte[] data : records) {
            message.putShort((short) (0xC000 | HEADER_BYTES))
                    .putShort(type)
                    .putShort((short) 1)
                    .putInt(0);
            message.putShort((short) data.length).put(data);
        }
    }

    private static byte[] service(int port) {
        byte[] target = (port == 0 ? "\0" : "\4node\4test\0").getBytes(UTF_8);
        return ByteBuffer.allocate(6 + target.length)
                .putInt(0)
                .putShort((short) port)
                .put(target)
                .array();
    }

    @Override
    public void close() {
        socket.close();
    }
}

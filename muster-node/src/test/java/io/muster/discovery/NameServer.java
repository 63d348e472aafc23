package io.muster.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;

/** A name server on loopback. Its SRV records have the given ports, and their target has the address 127.0.0.1. */
final class NameServer implements AutoCloseable {
    private static final int HEADER_BYTES = 12;
    private static final short A = 1;
    private static final short SRV = 33;

    volatile List<Integer> ports = List.of();
    /** The number of records that a UDP answer holds. It never has the truncation flag. */
    volatile int udpLimit = Integer.MAX_VALUE;

    private final ServerSocket tcp = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    private final DatagramSocket socket = new DatagramSocket(tcp.getLocalPort(), InetAddress.getLoopbackAddress());

    NameServer() throws IOException {
        Thread.ofPlatform().daemon().start(this::serve);
        Thread.ofPlatform().daemon().start(this::serveTcp);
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
                answer(message, udpLimit);
                packet.setLength(message.position());
                socket.send(packet);
            }
        } catch (IOException e) {
            if (!socket.isClosed()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void serveTcp() {
        while (!tcp.isClosed()) {
            try (Socket client = tcp.accept()) {
                DataInputStream in = new DataInputStream(client.getInputStream());
                ByteBuffer message = ByteBuffer.allocate(4096).put(in.readNBytes(in.readUnsignedShort()));
                answer(message, Integer.MAX_VALUE);
                DataOutputStream out = new DataOutputStream(client.getOutputStream());
                out.writeShort(message.position());
                out.write(message.array(), 0, message.position());
            } catch (IOException e) {
                if (!tcp.isClosed()) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }

    void closeTcp() throws IOException {
        tcp.close();
    }

    /** Turns a query, which ends with its type and class, into the response. */
    private void answer(ByteBuffer message, int limit) {
        short type = message.getShort(message.position() - 4);
        List<byte[]> records = switch (type) {
            case A -> List.of(new byte[] {127, 0, 0, 1});
            case SRV -> ports.stream().limit(limit).map(NameServer::service).toList();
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
    public void close() throws IOException {
        socket.close();
        tcp.close();
    }
}

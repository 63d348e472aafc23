package io.muster.discovery;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Asks a name server for SRV records over TCP (RFC 1035, RFC 2782). The JDK's provider uses TCP only after an answer
 * with the truncation flag, and Consul shortens its UDP answers without setting that flag.
 */
final class SrvOverTcp {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final short SRV = 33;
    private static final short INTERNET = 1;
    private static final short RECURSION_DESIRED = 0x0100;
    private static final int HEADER_BYTES = 12;
    private static final int POINTER = 0xc0;
    private static final int LABELS_MAX = 256;

    private SrvOverTcp() {}

    /** Returns the records as the JDK prints them: priority, weight, port and target. */
    static List<String> records(InetSocketAddress server, String name) throws IOException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        try (Socket socket = new Socket()) {
            socket.connect(server, (int) TIMEOUT.toMillis());
            socket.getOutputStream().write(query(name));
            int length = Short.toUnsignedInt(read(socket, Short.BYTES, deadline).getShort());
            return parse(read(socket, length, deadline));
        } catch (RuntimeException e) {
            throw new IOException("the answer is malformed", e);
        }
    }

    private static byte[] query(String name) {
        ByteArrayOutputStream labels = new ByteArrayOutputStream();
        for (String label : name.replaceFirst("\\.$", "").split("\\.", -1)) {
            labels.write(label.length());
            labels.writeBytes(label.getBytes(StandardCharsets.US_ASCII));
        }
        labels.write(0);
        int length = HEADER_BYTES + labels.size() + 2 * Short.BYTES;
        // The connection carries one query, so its id may be 0. It has one question and no records.
        return ByteBuffer.allocate(Short.BYTES + length)
                .putShort((short) length)
                .putShort((short) 0)
                .putShort(RECURSION_DESIRED)
                .putShort((short) 1)
                .put(new byte[3 * Short.BYTES])
                .put(labels.toByteArray())
                .putShort(SRV)
                .putShort(INTERNET)
                .array();
    }

    private static ByteBuffer read(Socket socket, int length, long deadline) throws IOException {
        byte[] bytes = new byte[length];
        for (int done = 0; done < length; ) {
            long left = Duration.ofNanos(deadline - System.nanoTime()).toMillis();
            if (left <= 0) {
                throw new SocketTimeoutException("no whole answer within " + TIMEOUT);
            }
            socket.setSoTimeout((int) left);
            int count = socket.getInputStream().read(bytes, done, length - done);
            if (count < 0) {
                throw new EOFException("the server has closed the connection");
            }
            done += count;
        }
        return ByteBuffer.wrap(bytes);
    }

    private static List<String> parse(ByteBuffer message) throws IOException {
        message.position(2 * Short.BYTES);
        int questions = unsigned(message);
        int answers = unsigned(message);
        message.position(HEADER_BYTES);
        for (int i = 0; i < questions; i++) {
            name(message);
            message.getInt();
        }
        List<String> records = new ArrayList<>();
        for (int i = 0; i < answers; i++) {
            name(message);
            int type = unsigned(message);
            // The class and the time to live.
            message.position(message.position() + Short.BYTES + Integer.BYTES);
            int end = unsigned(message) + message.position();
            if (type == SRV) {
                records.add(
                        unsigned(message) + " " + unsigned(message) + " " + unsigned(message) + " " + name(message));
            }
            message.position(end);
        }
        return records;
    }

    private static int unsigned(ByteBuffer message) {
        return Short.toUnsignedInt(message.getShort());
    }

    /** Reads a name, whose end may be a pointer to an earlier one. */
    private static String name(ByteBuffer message) throws IOException {
        StringBuilder name = new StringBuilder();
        ByteBuffer in = message;
        for (int i = 0; i < LABELS_MAX; i++) {
            int length = Byte.toUnsignedInt(in.get());
            if (length == 0) {
                return name.toString();
            }
            if (length >= POINTER) {
                int target = ((length - POINTER) << Byte.SIZE) | Byte.toUnsignedInt(in.get());
                in = message.duplicate().position(target);
            } else {
                byte[] label = new byte[length];
                in.get(label);
                name.append(new String(label, StandardCharsets.US_ASCII)).append('.');
            }
        }
        throw new IOException("a name in the answer has no end");
    }
}

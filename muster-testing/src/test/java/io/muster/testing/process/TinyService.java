package io.muster.testing.process;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;

/** A minimal stateless service that runs in its own process and can have a deliberate bug. */
final class TinyService {
    enum Fault {
        NONE,
        /** Every write leaves a socket behind. */
        LEAKS_SOCKETS,
        /** Every write leaves a thread behind. */
        LEAKS_THREADS,
        /** The service reports that it is ready, but refuses reads for lack of a quorum. */
        IS_NOT_READY
    }

    private static final List<DatagramSocket> LEAKED = new CopyOnWriteArrayList<>();

    private TinyService() {}

    /** Returns the command line of a node. */
    static List<String> command(Fault fault) {
        return List.of(
                ProcessHandle.current().info().command().orElseThrow(),
                "-Xmx32m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                TinyService.class.getName(),
                "{http}",
                fault.name());
    }

    public static void main(String[] arguments) throws IOException {
        Fault fault = Fault.valueOf(arguments[1]);
        try (ServerSocket server =
                new ServerSocket(Integer.parseInt(arguments[0]), 50, InetAddress.getLoopbackAddress())) {
            while (true) {
                Socket socket = server.accept();
                Thread.ofVirtual().start(() -> serve(socket, fault));
            }
        }
    }

    private static void serve(Socket socket, Fault fault) {
        try (socket;
                var in = new BufferedReader(
                        new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1))) {
            String request = in.readLine();
            for (String line = request; line != null && !line.isEmpty(); line = in.readLine()) {
                // Skip the headers.
            }
            if (request != null) {
                socket.getOutputStream().write(answer(request, fault).getBytes(StandardCharsets.ISO_8859_1));
            }
        } catch (IOException callerIsGone) {
            // The client has disconnected.
        }
    }

    private static String answer(String request, Fault fault) throws IOException {
        if (request.startsWith("POST")) {
            leak(fault);
        }
        if (request.startsWith("GET /mistyped")) {
            return text("404 Not Found", "{}");
        }
        if (request.startsWith("GET /value") && fault == Fault.IS_NOT_READY) {
            return text("503 Service Unavailable", "{\"code\":\"MUSTER-0102\",\"outcome\":\"DEFINITE\"}");
        }
        return text("200 OK", "{\"leaderId\":\"n1\",\"appliedIndex\":1,\"digest\":\"0\",\"value\":\"v\"}");
    }

    private static String text(String status, String body) {
        return "HTTP/1.1 " + status + "\r\nConnection: close\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private static void leak(Fault fault) throws IOException {
        if (fault == Fault.LEAKS_SOCKETS) {
            LEAKED.add(new DatagramSocket());
        } else if (fault == Fault.LEAKS_THREADS) {
            Thread.ofPlatform().daemon().start(() -> {
                while (true) {
                    LockSupport.park();
                }
            });
        }
    }
}

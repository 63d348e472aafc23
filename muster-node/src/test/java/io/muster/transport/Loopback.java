package io.muster.transport;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;

/** Skips tests that need more loopback addresses than 127.0.0.1, which is the only one on macOS. */
public final class Loopback {
    private Loopback() {}

    /** Skips the calling test unless this machine has 127.0.0.n for each given n. */
    public static void assume(int... lastBytes) {
        for (int last : lastBytes) {
            try {
                new ServerSocket(0, 1, InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) last})).close();
            } catch (IOException e) {
                abort("cannot bind 127.0.0." + last + "; on macOS, run: sudo ifconfig lo0 alias 127.0.0." + last);
            }
        }
    }
}

package io.muster.example;

import io.helidon.microprofile.server.ServerCdiExtension;
import jakarta.enterprise.inject.spi.CDI;

/** Starts the service. If startup fails, prints the cause without a stack trace and exits with code 1. */
public final class Main {
    private Main() {}

    /** Starts a node, configured by properties and environment variables. */
    public static void main(String[] args) {
        String refusal = "the HTTP server cannot listen on server.host and server.port; see the log above";
        try {
            io.helidon.microprofile.cdi.Main.main(args);
            if (CDI.current()
                            .getBeanManager()
                            .getExtension(ServerCdiExtension.class)
                            .port()
                    > 0) {
                return;
            }
        } catch (Throwable failure) {
            Throwable cause = failure;
            while (cause.getCause() != null
                    && !String.valueOf(cause.getMessage()).contains("MUSTER-")) {
                cause = cause.getCause();
            }
            refusal = cause.toString().replaceAll("(?m)^\\s+at .*\\R?", "").strip();
        }
        System.err.println("The node did not start: " + refusal);
        System.exit(1);
    }
}

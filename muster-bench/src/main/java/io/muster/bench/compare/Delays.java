package io.muster.bench.compare;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;

/** Switches the delays that the library {@code delays.c} imposes on all node processes alike. */
final class Delays {
    private static final int SYNC_MICROS = 2000;
    private static final int NETWORK_MICROS = 500;
    private static final int SLOW_KIB_MICROS = 500;

    private final Path file;
    private final String library;

    Delays(Path directory) throws IOException {
        this.file = directory.resolve("delays");
        this.library = System.getProperty("bench.delays", "");
        if (library.isEmpty()) {
            throw new IllegalStateException("the library for the delays is missing: start this program with bench.sh");
        }
        impose(false);
    }

    /** Returns the variables that make a process load the library. */
    Map<String, String> environment() {
        return Map.of("LD_PRELOAD", library, "BENCH_DELAYS", file.toString());
    }

    /** Switches the delays on or off. The processes have mapped the file, so it must not be truncated. */
    void impose(boolean cloud) throws IOException {
        write(cloud ? SYNC_MICROS : 0, cloud ? NETWORK_MICROS : 0, 0);
    }

    /** Lets each process sync about 2 MB a second. */
    void imposeSlowDisk() throws IOException {
        write(SYNC_MICROS, 0, SLOW_KIB_MICROS);
    }

    private void write(int syncMicros, int networkMicros, int kibMicros) throws IOException {
        ByteBuffer micros = ByteBuffer.allocate(3 * Integer.BYTES).order(ByteOrder.nativeOrder());
        micros.putInt(syncMicros).putInt(networkMicros).putInt(kibMicros);
        Files.write(file, micros.array(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }
}

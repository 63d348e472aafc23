package io.muster.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandId;
import io.muster.apply.entry.Envelope;
import io.muster.node.state.ApplyGate;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.spi.CommandHandler;
import io.muster.testing.scale.Timeouts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A write that fills the heap with state, in a process of its own. */
@Tag("slow")
class HeapReserveTest {

    /** Runs such a write on its only thread, and prints the failure while the state is still reachable. */
    static final class Filler {
        private static final List<Object[]> STATE = new ArrayList<>();

        private Filler() {}

        public static void main(String[] arguments) {
            CommandHandler handler = (command, context) -> {
                STATE.add(new Object[0]);
                while (true) {
                    STATE.set(0, new Object[] {STATE.getFirst()});
                }
            };
            ApplyGate.open(EntryId.ZERO, handler, () -> 0, Duration.ofSeconds(30), gate -> () -> {});
            CommandId id = new CommandId(1, 1);
            CommandRunner runner = new CommandRunner(handler);
            try {
                runner.run(
                        new Envelope.Command(0, id, 0, null, new byte[1], false, false, null),
                        new EntryContext(1, 1, "g", 0, 0, id));
            } catch (Error e) {
                System.out.println(runner.failure(new Entry(1, 1, EntryKind.COMMAND, Payload.EMPTY), e));
            }
        }
    }

    @Test
    void theFailureCanBeHandledBeforeTheStateIsRebuilt(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("log");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx16m",
                        "-XX:+UseG1GC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Filler.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertTrue(process.waitFor(Timeouts.scale(1), TimeUnit.MINUTES));
            String output = Files.readString(log);
            assertEquals(0, process.exitValue(), output);
            assertTrue(output.contains("threw java.lang.OutOfMemoryError"), output);
        } finally {
            process.destroyForcibly();
        }
    }
}

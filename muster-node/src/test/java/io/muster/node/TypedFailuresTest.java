package io.muster.node;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.ApplyContext;
import io.muster.Group;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.StateMachine;
import io.muster.WriteOptions;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.codec.msgpack.Packer;
import io.muster.node.fixture.Cluster;
import io.muster.testing.scale.Timeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The exceptions of a plain state machine, on a member and on a client. */
class TypedFailuresTest {
    private static final Duration TIMEOUT = Timeouts.seconds(30);

    private final int port = Cluster.freePort();

    @TempDir
    Path directory;

    static final class Years implements StateMachine<String, Integer> {
        @Override
        public Integer apply(String date, ApplyContext context) {
            Integer none = null;
            return date.isEmpty() ? none + 1 : LocalDate.parse(date).getYear();
        }
    }

    private MusterNode start(MusterNode.Builder builder) {
        return builder.preset(Preset.TESTING)
                .peers("n1=127.0.0.1:" + port)
                .group("default", new Years())
                .start();
    }

    private static void check(Throwable thrown) {
        Throwable plain = assertThrows(NullPointerException.class, () -> new Years().apply("", null));
        assertEquals(plain.toString(), thrown.toString());
        assertEquals(plain.getStackTrace()[0].toString(), thrown.getStackTrace()[0].toString());
    }

    @Test
    void theCallerGetsTheFramesAndTheResultHasNone() {
        try (MusterNode member = start(MusterNode.builder()
                        .nodeId("n1")
                        .host("127.0.0.1")
                        .port(port)
                        .dataDirectory(directory));
                MusterNode client = start(MusterNode.builder().property("muster.role", "client"))) {
            for (Group group : List.of(member.group("default"), client.group("default"))) {
                check(assertThrows(NullPointerException.class, () -> group.write("", TIMEOUT)));
                check(assertThrows(CompletionException.class, group.writeAsync("", TIMEOUT)::join)
                        .getCause());
                var results = group.writeAll(List.of("x", ""), WriteOptions.of(TIMEOUT));
                assertEquals(
                        "x",
                        assertInstanceOf(
                                        DateTimeParseException.class,
                                        results.failure(0).orElseThrow())
                                .getParsedString());
                check(results.failure(1).orElseThrow());
            }
            // The bytes of all earlier versions, with which a replica of theirs compares.
            byte[] expected = Packer.pack(out -> {
                out.integer(1);
                out.tuple(3);
                out.string("java.lang.NullPointerException");
                out.nil();
                out.nil();
            });
            byte[] command = TypedStateMachine.of(new Years()).encode("");
            assertArrayEquals(
                    expected,
                    member.group("default")
                            .call(command, WriteOptions.of(TIMEOUT))
                            .bytes());
        }
    }
}

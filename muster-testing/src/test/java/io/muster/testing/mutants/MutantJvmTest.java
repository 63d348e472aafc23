package io.muster.testing.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class MutantJvmTest {
    private static final Duration LIMIT = Timeouts.minutes(1);

    @AutoClose
    private final MutantJvm jvm = new MutantJvm(List.of(), List.of());

    /** Returns a runner that has the given body, in the place of {@link MutantRunner}. */
    private static Map<String, byte[]> runner(String body) {
        String source = """
                package io.muster.testing.mutants;
                public class MutantRunner implements java.util.function.Function<Object, String> {
                    public String apply(Object checks) { %s }
                }
                """.formatted(body);
        return MutantCompiler.compile("runner", Map.of(MutantRunner.class.getName(), source));
    }

    private String run(Map<String, byte[]> runner) throws IOException {
        return jvm.run(runner, List.of("check"), LIMIT);
    }

    @Test
    void aJvmServesOneBatchAndThenEnds() throws IOException {
        Map<String, byte[]> pid = runner("System.out.print(checks); return \"\" + ProcessHandle.current().pid();");
        String first = run(pid);
        for (int i = 1; i < MutantJvm.BATCH; i++) {
            assertEquals(first, run(pid));
        }
        assertNotEquals(first, run(pid));
        assertTrue(ProcessHandle.of(Long.parseLong(first)).isEmpty());
    }

    @Test
    void aCheckThatHangsOrThrowsKillsNoMutantAndSparesTheNextOne() throws IOException {
        Map<String, byte[]> hanging = runner("while (true) java.util.concurrent.locks.LockSupport.park();");
        assertThrows(IllegalStateException.class, () -> jvm.run(hanging, List.of("check"), Duration.ofMillis(300)));
        Map<String, byte[]> throwing = runner("throw new IllegalStateException(\"no such test\");");
        Exception thrown = assertThrows(IllegalStateException.class, () -> run(throwing));
        assertTrue(thrown.getMessage().contains("no such test"), thrown::getMessage);
        assertEquals("", run(runner("return \"\";")));
    }
}

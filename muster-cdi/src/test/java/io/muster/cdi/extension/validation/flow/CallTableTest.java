package io.muster.cdi.extension.validation.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.bytecode.ClassFile;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import java.lang.classfile.Opcode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The verdicts of calls that no other test makes. */
class CallTableTest {
    @Test
    void onlyTheJsonOfVertxIsSafe() {
        assertEquals(Kind.SAFE, CallTable.verdict("io.vertx.core.json.JsonObject", "<init>(Ljava/lang/String;)V"));
        assertEquals(Kind.UNKNOWN, CallTable.verdict("io.vertx.core.eventbus.EventBus", ""));
    }

    @Test
    void aWriteIsWarnedOfCodeOnOtherThreads() {
        assertEquals(Kind.UNKNOWN, CallTable.verdict("java.util.stream.Gatherers", "mapConcurrent(I"));
        assertEquals(Kind.UNKNOWN, CallTable.verdict("java.util.Arrays", "parallelSetAll([I"));
        assertEquals(Kind.UNKNOWN, CallTable.verdict("java.util.concurrent.ConcurrentHashMap", "forEach(J"));
        assertEquals(Kind.SAFE, CallTable.verdict("java.util.concurrent.ConcurrentHashMap", "forEach(Ljava"));
        assertEquals(Kind.SAFE, CallTable.verdict("java.util.Arrays", "parallelSort([I)V"));
    }

    @ParameterizedTest
    @CsvSource({
        "java.util.Arrays, parallelSort, true",
        "java.util.Arrays, sort, false",
        "java.util.ArrayList, parallelStream, true",
        "java.util.ArrayList, loadAsync, false",
        "java.util.concurrent.CompletableFuture, orTimeout, true",
        "java.util.concurrent.ForkJoinPool, invokeAll, true",
        "java.util.concurrent.ForkJoinPool, lazySubmit, true",
        "java.util.concurrent.ForkJoinPool, getParallelism, false",
        "java.util.concurrent.ForkJoinWorkerThread, start, true",
        "java.util.concurrent.RecursiveTask, fork, true"
    })
    void knowsTheCallsThatStartThreadsAlsoOnSubtypes(Class<?> owner, String name, boolean starts) {
        ClassFile.Use call =
                new ClassFile.Use(Opcode.INVOKEVIRTUAL, owner.getName().replace('.', '/'), name, "()V");
        assertEquals(starts, CallTable.startsThread(owner, call));
    }
}

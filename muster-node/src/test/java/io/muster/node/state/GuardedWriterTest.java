package io.muster.node.state;

import static org.junit.jupiter.api.Assertions.assertSame;

import io.muster.node.threads.NodeEnvironment;
import io.muster.spi.StateWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The surroundings in which a captured state is written. */
class GuardedWriterTest {
    @Test
    void aStateIsWrittenWithTheClassLoaderOfItsCapture() throws IOException {
        Thread thread = Thread.currentThread();
        ClassLoader outer = thread.getContextClassLoader();
        ClassLoader application = new ClassLoader(outer) {};
        StateWriter writer;
        thread.setContextClassLoader(application);
        try {
            writer = GuardedWriter.capture(
                    () -> out -> assertSame(application, thread.getContextClassLoader()), NodeEnvironment.REAL);
        } finally {
            thread.setContextClassLoader(outer);
        }
        Objects.requireNonNull(writer).write(OutputStream.nullOutputStream());
        assertSame(outer, thread.getContextClassLoader());
    }
}

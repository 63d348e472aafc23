package io.muster.service.workflow.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URISyntaxException;
import java.nio.file.NoSuchFileException;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ActivityExceptionsTest {
    interface Activity {
        void call() throws Exception;
    }

    /** No constructor takes its message, and its field cannot be encoded. */
    static final class Refused extends Exception {
        private static final long serialVersionUID = 1L;
        final transient Thread thread;

        Refused(Thread thread, int status) {
            super("status " + status);
            this.thread = thread;
        }
    }

    private final ActivityExceptions exceptions = new ActivityExceptions(
            new Payloads(), Activity.class, Activity.class.getMethods()[0]);

    static Stream<Exception> thrown() {
        return Stream.of(
                new SQLException("no table", "42P01", 7),
                new SQLIntegrityConstraintViolationException("duplicate key", "23505"),
                new FileNotFoundException("a.txt"),
                new NoSuchFileException("a.txt", "b.txt", "gone"),
                new UncheckedIOException("unreadable", new IOException("disk")),
                new URISyntaxException("a b", "space", 1),
                new DateTimeParseException("no date", "x", 0),
                new IOException(),
                new IOException("long ".repeat(3000)),
                new Refused(Thread.currentThread(), 402));
    }

    private Exception caught(Fault fault) {
        try {
            Exception copy = exceptions.expected(fault);
            if (copy != null) {
                throw copy;
            }
            return null;
        } catch (SQLException
                | IOException
                | UncheckedIOException
                | URISyntaxException
                | DateTimeParseException
                | Refused e) {
            return e;
        } catch (Exception e) {
            throw new AssertionError("no clause names it", e);
        }
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("thrown")
    void everyExceptionThatAClauseNamesIsRebuilt(Exception thrown) {
        Fault fault = exceptions.store(new InvocationTargetException(thrown));
        for (Fault stored : List.of(fault, fault.abridged())) {
            Exception copy = assertInstanceOf(thrown.getClass(), caught(stored));
            // A class of the JDK may word its message from fields that the copy lacks.
            assertTrue(Fault.detailed(copy).message().startsWith(fault.message()), copy::toString);
        }
        assertEquals(
                thrown.getStackTrace()[0].getLineNumber(),
                caught(fault).getStackTrace()[0].getLineNumber());
    }

    @Test
    void anSqlExceptionKeepsItsStateAndCode() {
        SQLException copy = (SQLException) caught(exceptions.store(new SQLException("no table", "42P01", 7)));
        assertEquals("42P01 7", copy.getSQLState() + " " + copy.getErrorCode());
    }

    @Test
    void anExceptionThatOnlyAGeneralClauseCatchesIsNotRebuilt() {
        assertNull(caught(exceptions.store(new IllegalStateException("bug"))));
    }

    @Test
    void aLongChainOfCausesIsBoundedAndKeepsItsRoot() {
        Exception chain = new IOException("root");
        for (int i = 0; i < 50; i++) {
            chain = new IllegalStateException("layer " + i, chain);
        }
        Fault fault = exceptions.store(chain);
        assertTrue(fault.text().endsWith("caused by java.io.IOException: root"), fault::text);
        assertTrue(fault.detailWeight() < 10_000);
    }
}

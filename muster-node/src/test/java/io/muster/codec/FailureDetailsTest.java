package io.muster.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplicationFailedException;
import io.muster.OverloadedException;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FailureDetailsTest {
    private static final FailureCodec CODEC = new Codecs().failures(List.of(), "test");
    private static final CallerFailures CALLER = new CallerFailures(CODEC, FailureDetailsTest.class, true);

    static final class Overdrawn extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final int cents;

        Overdrawn(int cents, Throwable cause) {
            super("overdrawn", cause);
            this.cents = cents;
        }

        @Override
        public String getMessage() {
            return super.getMessage() + " by " + cents;
        }
    }

    private static byte[] reply(Throwable thrown) {
        return CODEC.withDetails(CODEC.encode(thrown), thrown, FailureDetailsTest.class);
    }

    /** Returns an instance from each public constructor of each public exception of {@code java.base}. */
    private static List<Throwable> ofJavaBase() throws IOException, ClassNotFoundException {
        Path root = FileSystems.getFileSystem(URI.create("jrt:/")).getPath("/modules/java.base");
        List<String> files;
        try (Stream<Path> all = Files.walk(root)) {
            files = all.map(file -> root.relativize(file).toString())
                    .filter(name -> name.matches("javax?/.*Exception\\.class"))
                    .toList();
        }
        List<Throwable> made = new ArrayList<>();
        for (String file : files) {
            Class<?> type = Class.forName(file.substring(0, file.length() - 6).replace('/', '.'));
            if (Exception.class.isAssignableFrom(type) && Modifier.isPublic(type.getModifiers())) {
                for (Constructor<?> constructor : type.getConstructors()) {
                    Class<?>[] parameters = constructor.getParameterTypes();
                    try {
                        made.add((Throwable) constructor.newInstance(IntStream.range(0, parameters.length)
                                .mapToObj(at -> argument(parameters[at], at))
                                .toArray()));
                    } catch (ReflectiveOperationException | IllegalArgumentException e) {
                        // The class is abstract, or needs other arguments.
                    }
                }
            }
        }
        return made;
    }

    private static Object argument(Class<?> type, int at) {
        Map<Class<?>, Object> values = Map.of(int.class, at + 2, char.class, 'd', Class.class, Thread.State.class);
        return values.containsKey(type)
                ? values.get(type)
                : type.isInstance("")
                        ? "text" + at
                        : type.isAssignableFrom(IOException.class) ? new IOException("io") : null;
    }

    @Test
    void everyExceptionOfJavaBaseKeepsItsTypeMessageAndCause() throws Exception {
        List<Throwable> all = ofJavaBase();
        assertTrue(all.size() > 300, all.size() + " exceptions");
        List<String> differences = new ArrayList<>();
        for (Throwable thrown : all) {
            Throwable whole = CALLER.open(reply(thrown), null);
            if (!(thrown + " / " + thrown.getCause()).equals(whole + " / " + whole.getCause())) {
                differences.add(thrown + " / " + thrown.getCause() + " became " + whole + " / " + whole.getCause());
            }
            Throwable bare = CALLER.open(CODEC.encode(thrown), null);
            if (bare.getClass() != thrown.getClass()) {
                differences.add(thrown + " became, without details, " + bare);
            }
        }
        assertEquals(List.of(), differences);
    }

    @Test
    void randomChainsKeepTheirTextAndFields() throws Exception {
        List<Throwable> roots = ofJavaBase();
        Random random = new Random(1);
        for (int round = 0; round < 100; round++) {
            Throwable thrown = roots.get(random.nextInt(roots.size()));
            for (int depth = random.nextInt(8); depth > 0; depth--) {
                thrown = random.nextBoolean() ? new Overdrawn(depth, thrown) : new IllegalStateException(thrown);
            }
            Throwable copy = CALLER.open(reply(thrown), null);
            for (; thrown != null; thrown = thrown.getCause(), copy = copy.getCause()) {
                assertEquals(thrown.getClass(), copy.getClass());
                assertEquals(thrown.getMessage(), copy.getMessage());
            }
            assertNull(copy);
        }
    }

    @Test
    void anExceptionOfMusterIsNotMistakenForTheOutcomeOfTheCall() {
        Throwable refusal = new OverloadedException("a limit", Duration.ofSeconds(1), null);
        Throwable wrapper = assertInstanceOf(ApplicationFailedException.class, CALLER.open(reply(refusal), null));
        assertEquals(refusal.toString(), wrapper.getCause().toString());
    }

    @Test
    void aCycleOfCausesEnds() {
        Exception first = new IllegalStateException("first");
        first.initCause(new IllegalArgumentException("second", first));
        assertNull(CALLER.open(reply(first), null).getCause().getCause());
    }

    @Test
    void theStoredBytesHaveNoDetailsAndAnOlderReaderSkipsThem() {
        Throwable thrown = new IllegalStateException("no", new IOException("io"));
        assertArrayEquals(FailureCodec.withoutFields("java.lang.IllegalStateException", "no"), CODEC.encode(thrown));
        assertEquals(FailureCodec.summary(CODEC.encode(thrown)), FailureCodec.summary(reply(thrown)));
        assertEquals(
                thrown.toString(),
                assertInstanceOf(Failure.Rebuilt.class, CODEC.decode(reply(thrown)))
                        .exception()
                        .toString());
    }

    @Test
    void aReplicaForgetsItsOldestExceptions() {
        RecentFailures recent = new RecentFailures();
        byte[] outcome = {1};
        FailureDetails large = FailureDetails.of(new IOException("x".repeat(8_000)), FailureDetailsTest.class, CODEC);
        for (int index = 1; index <= 1_000; index++) {
            recent.add(index, outcome, large, null);
        }
        assertEquals(0, recent.at(1).size());
        assertNull(recent.at(1_000).next(new byte[] {2}));
        assertNotNull(RecentFailures.OfEntry.decode(recent.encode(1_000)).next(outcome));

        for (int part = 0; part < 1_000; part++) {
            recent.add(1_001, outcome, large, null);
        }
        assertTrue(recent.at(1_001).size() < 200);
        assertTrue(recent.encode(1_001).length < 512 << 10);
    }
}

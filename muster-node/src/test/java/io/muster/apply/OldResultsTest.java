package io.muster.apply;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplicationFailedException;
import io.muster.ApplyContext;
import io.muster.CommandId;
import io.muster.CommandResult;
import io.muster.StateMachine;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.codec.Codecs;
import io.muster.codec.Failure;
import io.muster.codec.FailureCodec;
import io.muster.codec.ResultForm;
import io.muster.codec.TypeCodec;
import io.muster.codec.UnknownFailure;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.scope.ReplayScope;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests that a result keeps the bytes of earlier versions until its group has a secret, at which they halt. */
class OldResultsTest {
    private final Codecs codecs = new Codecs();

    static class Link {
        Link next;
    }

    static final class Last extends Link {}

    static final class Missing extends RuntimeException {
        private static final long serialVersionUID = 1L;

        int count;
    }

    static final class Ranking implements StateMachine<Boolean, SortedSet<String>> {
        @Override
        public SortedSet<String> apply(Boolean reversed, ApplyContext context) {
            SortedSet<String> all = new TreeSet<>(
                    reversed ? Comparator.<String>reverseOrder() : Comparator.comparingInt(String::length));
            all.addAll(List.of("aa", "b"));
            return all;
        }
    }

    private static byte[] inEntry(boolean secret, Supplier<byte[]> encoding) {
        ReplayScope outer = ReplayScope.swap(new EntryContext(1, 1, "g", 0, 0, new CommandId(1, 1))
                .keyedBy(secret ? new GroupSecret(1, new byte[32]) : GroupSecret.NONE, 0));
        try {
            return encoding.get();
        } finally {
            ReplayScope.swap(outer);
        }
    }

    @Test
    void aCycleAndASubclassFailWithTheSameText() {
        TypeCodec<Object> results = codecs.result(ResultForm.of(Link.class, false), Link.class, "r", new ArrayList<>());
        Link ring = new Link();
        ring.next = ring;
        for (Link value : List.of(ring, new Last())) {
            assertEquals(
                    assertThrows(
                                    NotEncodableException.class,
                                    () -> codecs.of(Link.class, "r").encode(value))
                            .getMessage(),
                    assertThrows(NotEncodableException.class, () -> inEntry(false, () -> results.encode(value)))
                            .getMessage());
            assertInstanceOf(value.getClass(), results.decode(inEntry(true, () -> results.encode(value))));
        }
    }

    @Test
    void aNewlyKnownExceptionHasNoFields() {
        FailureCodec old = codecs.allFailures(List.of(), "w");
        FailureCodec current = old.with(codecs.allFailures(List.of(Missing.class), "w"));
        Missing thrown = new Missing();
        thrown.count = 3;
        assertArrayEquals(old.encode(thrown), inEntry(false, () -> current.encode(thrown)));
        assertInstanceOf(UnknownFailure.class, current.decode(old.encode(thrown)));
        Failure.Rebuilt whole = (Failure.Rebuilt) current.decode(inEntry(true, () -> current.encode(thrown)));
        assertEquals(3, ((Missing) whole.exception()).count);
    }

    @Test
    void anOrderThatIsLostIsReportedAsTheFailureOfAnAppliedWrite() {
        assertEquals("b", ranking(true, true).first());
        assertThrows(ApplicationFailedException.class, () -> ranking(false, true));
        String message = assertThrows(ApplicationFailedException.class, () -> ranking(true, false))
                .getMessage();
        assertTrue(message.contains("was applied") && message.contains("lost its order"), message);
    }

    private static SortedSet<String> ranking(boolean secret, boolean reversed) {
        TypedStateMachine machine = TypedStateMachine.of(new Ranking());
        return machine.result(new CommandResult(
                1, inEntry(secret, () -> machine.apply(machine.encode(reversed), null))));
    }
}

package io.muster.service.management.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.internal.operations.Operation;
import io.muster.service.internal.problems.Causes;
import java.io.InputStream;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CauseFilterTest {
    private static final List<String> LETTERS =
            IntStream.range(100_000, 112_000).mapToObj(Integer::toString).toList();

    private static Arguments after(String id) {
        var request = new ApiRequest(
                "GET", "dead-letters", "after=" + id, name -> null, InputStream.nullInputStream(), null, role -> false);
        Arguments in = new Arguments(request, new Access.Caller("ada", Access.Level.ADMIN, true));
        in.read(Operation.DEAD_LETTERS.declaration());
        return in;
    }

    private static List<String> search(Arguments in) {
        return new CauseFilter(Causes.of("java.io.IOException"))
                .letters(
                        in,
                        (after, limit) -> LETTERS.stream()
                                .filter(id -> id.compareTo(after) > 0)
                                .limit(limit)
                                .toList(),
                        id -> id,
                        id -> id.equals(LETTERS.getLast()) ? "java.io.IOException" : "java.lang.Error");
    }

    @Test
    void aSearchThatStopsEarlySaysWhereItContinues() {
        Arguments first = after("");
        assertEquals(List.of(), search(first));
        Arguments second = after(first.continuation);
        assertEquals(List.of(LETTERS.getLast()), search(second));
        assertEquals("", second.continuation);
    }
}

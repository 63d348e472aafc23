package io.muster.service.topic.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.EventPosition;
import io.muster.service.internal.backlog.Backlog;
import io.muster.service.internal.backlog.Event;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BacklogBoundTest {
    private static final Bytes MIB = Bytes.of(new byte[1 << 20]);

    private final Backlog outbox = new Backlog();

    /** Lets a method feed a topic of its own until it is refused, and returns its MiB. */
    private int fill(int method) {
        Backlog.Target target = new Backlog.Target("topic " + method, "type", null);
        int count = 0;
        while (outbox.fullTargets(method, false) == null) {
            outbox.add(target, new Event(new EventPosition(1, ++count, 0, 0), MIB), method, 1);
        }
        return count;
    }

    @Test
    void furtherMethodsGetASmallBacklogOnceTheGroupHoldsTwoFullOnes() {
        assertEquals(
                List.of(32, 32, 2, 2),
                IntStream.rangeClosed(1, 4).mapToObj(this::fill).toList());
    }
}

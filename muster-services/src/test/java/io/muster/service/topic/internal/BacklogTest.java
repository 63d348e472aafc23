package io.muster.service.topic.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.EventPosition;
import io.muster.service.internal.WriteScope;
import io.muster.service.internal.backlog.Backlog;
import io.muster.service.internal.backlog.Event;
import java.util.List;
import org.junit.jupiter.api.Test;

class BacklogTest {
    @Test
    void replayedWorkIsNotNewAfterTheLogTimeWasSetBack() {
        EventPosition ahead = new EventPosition(0, 5, 0, 0, 9000, 0);
        EventPosition corrected = new EventPosition(0, 6, 0, 0, 1000, 0);
        // The first arrived below command level 8, and so without its time.
        EventPosition stored = corrected.storedAfter(ahead.with(0, 0));
        Backlog outbox = new Backlog();
        Backlog.Target target = new Backlog.Target("job:mail", "", WriteScope.Kind.START);
        outbox.add(target, new Event(ahead, Bytes.of(new byte[1])));
        outbox.add(target, new Event(corrected, Bytes.of(new byte[1])));

        List<Event> replayed = outbox.after(target, EventPosition.START);

        assertEquals(2, replayed.size());
        replayed.forEach(event -> assertFalse(event.position().isNewTo(stored), event::toString));
    }
}

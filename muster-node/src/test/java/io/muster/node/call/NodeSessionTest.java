package io.muster.node.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class NodeSessionTest {
    private final NodeSession session = new NodeSession(7);

    /** Allocates enough sequence numbers that all earlier ones can be acknowledged. */
    private void allocateNewer() {
        for (int i = 0; i < NodeSession.KEPT; i++) {
            session.draw();
        }
        session.advance();
    }

    @Test
    void aSessionAcknowledgesOnlyTheWritesBeforeItsOldestUnansweredWrite() {
        assertEquals(1, session.draw());
        assertEquals(2, session.draw());
        assertEquals(3, session.draw());
        session.resolve(1);
        session.resolve(3);
        allocateNewer();
        assertEquals(2, session.ackBelow());
        session.resolve(2);
        session.advance();
        assertEquals(4, session.ackBelow());
    }

    @Test
    void completingAnOldSequenceNumberTwiceDoesNotAcknowledgeANewerOne() {
        for (int i = 1; i <= NodeSession.WINDOW; i++) {
            assertEquals(i, session.draw());
            session.resolve(i);
        }
        session.advance();
        long next = session.draw();
        assertEquals(NodeSession.WINDOW + 1, next);
        session.resolve(1); // same slot as next
        allocateNewer();
        assertEquals(next, session.ackBelow());
    }

    @Test
    void aNewSessionIsOpenedWhenAHungCallLeavesNoFreeSequenceNumbers() {
        NodeSessions sessions = new NodeSessions(new SplittableRandom(1));
        NodeSession first = sessions.current();
        long hanging = sessions.allocate().id().sequence();
        for (int i = 1; i < NodeSession.WINDOW; i++) {
            NodeSessions.Allocation drawn = sessions.allocate();
            assertSame(first, drawn.session());
            drawn.session().resolve(drawn.id().sequence());
        }
        NodeSessions.Allocation drawn = sessions.allocate();
        assertNotEquals(first.id, drawn.session().id);
        assertEquals(1, drawn.id().sequence());
        first.advance();
        assertEquals(hanging, first.ackBelow());
    }

    @Test
    void mostRecentResultsStayUnacknowledgedSoThatTheirCallsCanBeRetried() {
        for (int i = 1; i <= 2 * NodeSession.KEPT; i++) {
            session.draw();
            session.resolve(i);
        }
        session.advance();
        assertEquals(NodeSession.KEPT + 1, session.ackBelow());
    }

    @Test
    void theNextCommandIdComesFromANewSessionIfTheCurrentOneHasExpired() {
        NodeSessions sessions = new NodeSessions(new SplittableRandom(1));
        NodeSession first = sessions.current();
        first.state = NodeSession.State.GONE;
        assertNotEquals(first.id, sessions.allocate().session().id);
    }

    @Test
    void markingACommandIdAsUsedSucceedsOnlyTheFirstTime() {
        NodeSessions sessions = new NodeSessions(new SplittableRandom(1));
        NodeSessions.Allocation drawn = sessions.allocateAndClaim();
        assertFalse(drawn.session().claim(drawn.id().sequence()), "it was used when it was drawn");
        NodeSessions.Allocation later = sessions.allocate();
        assertTrue(later.session().claim(later.id().sequence()), "its first use is still to come");
    }

    @Test
    void anAllocatedSequenceNumberCanBeMarkedAsUsedExactlyOnce() {
        assertFalse(session.claim(1));
        session.draw();
        assertTrue(session.claim(1));
        assertFalse(session.claim(1));
        session.resolve(1);
        assertFalse(session.claim(1));
        allocateNewer();
        assertEquals(2, session.ackBelow());
    }

    @Test
    void completingAnOldSequenceNumberAgainDoesNotMakeANewerOneReusable() {
        for (int i = 1; i <= NodeSession.WINDOW; i++) {
            session.draw();
            session.resolve(i);
        }
        session.advance();
        long next = session.draw();
        assertTrue(session.claim(next)); // Number 1 has the same slot.
        session.resolve(1);
        assertFalse(session.claim(next));
        session.resolve(next);
        allocateNewer();
        assertEquals(next + 1, session.ackBelow());
    }
}

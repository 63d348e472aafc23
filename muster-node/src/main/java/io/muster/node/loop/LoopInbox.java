package io.muster.node.loop;

import io.muster.duty.Mailbox;
import io.muster.duty.WakeSignal;
import io.muster.node.call.LoopEvent;
import io.muster.node.call.LoopRequest;

/**
 * The queues through which other threads reach the event loop. They exist before the loop, so that its collaborators
 * can be built first.
 *
 * @param wakeSignal wakes the loop; both queues use it
 * @param events what the log, applier and snapshot threads report
 * @param requests what callers ask for
 */
public record LoopInbox(WakeSignal wakeSignal, Mailbox<LoopEvent> events, Mailbox<LoopRequest> requests) {
    private static final int EVENTS = 1 << 20;
    private static final int RUNS = 64;

    /** Returns empty queues, sized for a node that admits up to {@code calls} concurrent calls. */
    public static LoopInbox forCalls(int calls) {
        WakeSignal wakeSignal = new WakeSignal();
        return new LoopInbox(
                wakeSignal,
                new Mailbox<>(LoopEvent.class, EVENTS, wakeSignal),
                new Mailbox<>(LoopRequest.class, 2 * calls + RUNS, wakeSignal));
    }
}

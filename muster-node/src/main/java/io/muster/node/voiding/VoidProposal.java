package io.muster.node.voiding;

import io.muster.apply.Envelope;
import io.muster.apply.VoidEntry;
import io.muster.node.call.RemoteCall;
import io.muster.node.loop.GroupDriver;
import io.muster.raft.Status;
import io.muster.wire.Call;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Appends the entry that voids a write, while this node leads. Confined to its {@link StopRecovery}.
 *
 * <p>The log must get no second such entry. The leader therefore first reads all that earlier leaders can have
 * committed, and before a repetition all that it has proposed itself.
 */
final class VoidProposal {

    private static final long RESEND_NANOS = Duration.ofMillis(500).toNanos();

    private final GuardedGroup group;
    private final LogScan scan;
    private long term;
    private long proposedAt;
    // The index up to which the log must be read before the next proposal. The event loop sets it after a proposal.
    private AtomicLong readUpTo = new AtomicLong();

    /** Prepares a proposal, with a scan that begins after the write was recorded among the repeated ones. */
    VoidProposal(GuardedGroup group, LogScan scan) {
        this.group = group;
        this.scan = scan;
    }

    /**
     * Does what is due.
     *
     * @param configuration the index of the configuration whose members have promised, or 0 if an operator has decided
     */
    void step(String reason, long configuration, Runnable wake) {
        scan.step(wake);
        Status status = group.local().status();
        if (status.term() != term) {
            term = status.term();
            readUpTo = new AtomicLong(status.commit());
        }
        AtomicLong current = readUpTo;
        if (current.get() == Long.MAX_VALUE && group.now() - proposedAt >= RESEND_NANOS) {
            proposedAt = group.now();

            group.onLoop(() -> {
                long last = group.local().driver().log().lastProposed();
                if (last != 0) {
                    current.compareAndSet(Long.MAX_VALUE, last);
                }
            });
        }
        if (scan.decision() == null && scan.hasReached(term) && scan.position() >= readUpTo.get()) {
            readUpTo = new AtomicLong(Long.MAX_VALUE);
            proposedAt = group.now();
            propose(new VoidEntry(scan.withRepeats(), reason), term, configuration);
        }
    }

    private void propose(VoidEntry entry, long expectedTerm, long configuration) {
        Call.Propose call = RemoteCall.unanswered(group.id(), Envelope.voiding(entry));
        group.onLoop(() -> {
            GroupDriver driver = group.local().driver();
            boolean sameMembers = configuration == 0 || driver.status().membershipIndex() == configuration;
            if (driver.status().term() == expectedTerm && sameMembers) {
                driver.received(group.self(), call);
            }
        });
    }
}

package io.muster.service.workflow.internal.journal.worker;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import io.muster.service.internal.stalls.DueWork;
import io.muster.service.sharding.internal.ShardLeader;
import io.muster.service.workflow.internal.Attempt;
import io.muster.service.workflow.internal.Refusals;
import io.muster.service.workflow.internal.journal.state.JournalCommand;
import io.muster.service.workflow.internal.journal.state.JournalReply;
import io.muster.service.workflow.internal.journal.state.JournalState;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Stores the progress of one attempt. Below command level 2 only the attempt itself sees it. */
final class Heartbeats implements Attempt.Checkpoints {
    private final ShardLeader<JournalState, JournalCommand, JournalReply> leader;
    private final RunWriter writer;
    private final ActivityRun.Step step;
    private final Supplier<JournalCommand.Timing> timing;
    private final BooleanSupplier givenUp;
    private final DueWork due;
    private volatile @Nullable Bytes latest;

    Heartbeats(
            ShardLeader<JournalState, JournalCommand, JournalReply> leader,
            RunWriter writer,
            ActivityRun.Step step,
            Supplier<JournalCommand.Timing> timing,
            BooleanSupplier givenUp,
            DueWork due) {
        this.due = due;
        this.leader = leader;
        this.writer = writer;
        this.step = step;
        this.timing = timing;
        this.givenUp = givenUp;
        this.latest = step.checkpoint();
    }

    @Override
    public @Nullable Bytes latest() {
        return latest;
    }

    @Override
    public void store(Bytes progress) {
        if (givenUp.getAsBoolean() || !write(progress)) {
            throw Refusals.givenUp();
        }
        latest = progress;
        due.progressed();
    }

    /** Writes on another thread, because an interrupt of a write would end all work of this leader. */
    private boolean write(Bytes progress) {
        JournalCommand.Heartbeat beat =
                new JournalCommand.Heartbeat(step.slot(), step.type().name(), step.attempt(), progress, timing.get());
        writer.requireFits(beat);
        CompletableFuture<Boolean> written = new CompletableFuture<>();
        boolean started = leader.startHelper("muster-heartbeat", () -> {
            try {
                written.complete(writer.write(beat));
            } finally {
                written.complete(false);
            }
        });
        try {
            while (started && leader.active()) {
                if (Waits.done(leader.node().host(), written, Driver.IDLE)) {
                    return written.join();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }
}

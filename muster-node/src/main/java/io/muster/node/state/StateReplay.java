package io.muster.node.state;

import io.muster.ApplyHaltedException;
import io.muster.apply.ReplicatedState;
import io.muster.apply.handler.ForwardingHandler;
import io.muster.apply.handler.HandlerTraits;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.raft.Entry;
import io.muster.release.ApplicationCode;
import io.muster.spi.CommandHandler;
import java.util.List;

/** Applies entries again to a state that is not published yet, for a rebuild. */
final class StateReplay {

    static final int BATCH_ENTRIES = 1024;

    private StateReplay() {}

    /**
     * Returns the exclusive end position of the batch of entries that starts at {@code from}. A batch ends at a change
     * of term or at its maximum size.
     */
    static int endOfBatch(List<Entry> entries, int from) {
        int limit = Math.min(entries.size(), from + BATCH_ENTRIES);
        int to = from + 1;
        while (to < limit && entries.get(to).term() == entries.get(from).term()) {
            to++;
        }
        return to;
    }

    /**
     * Applies entries, and calls the handler's batch hook after each batch, unless this node is on standby or has
     * loaded the base of a switch.
     */
    static void apply(ReplicatedState state, CommandHandler handler, List<Entry> entries) {
        for (int from = 0, to; from < entries.size(); from = to) {
            to = endOfBatch(entries, from);
            for (Entry entry : entries.subList(from, to)) {
                state.apply(entry);
                Thread.interrupted();
            }
            if (state.releases().runsActiveRelease() && state.releases().loadedBase() == null) {
                callBatchHook(handler, entries.get(from), entries.get(to - 1));
            }
        }
    }

    /** Makes a handler drop what a failed batch has prepared for its batch hook. */
    static void discardBatch(CommandHandler handler) {
        ApplicationCode code = HandlerTraits.of(handler).code();
        if (code != null) {
            code.discardBatch();
        }
        TypedStateMachine typed = ForwardingHandler.find(handler, TypedStateMachine.class);
        if (typed != null) {
            typed.discardBatch();
        }
    }

    static void callBatchHook(CommandHandler handler, Entry first, Entry end) {
        try {
            handler.batchApplied(first.index(), end.index(), end.term());
        } catch (Throwable e) {
            ApplyHaltedException halted = new ApplyHaltedException(end.index(), "the batch hook threw " + e, null);
            halted.initCause(e);
            throw halted;
        }
        Thread.interrupted();
    }
}

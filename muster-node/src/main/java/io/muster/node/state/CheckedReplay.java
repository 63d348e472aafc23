package io.muster.node.state;

import io.muster.apply.ReleaseTracker;
import io.muster.apply.ReplicatedState;
import io.muster.apply.VoidDecision;
import io.muster.apply.entry.Applied;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.SnapshotMark;
import io.muster.release.ReleaseLedger;
import io.muster.release.Trial;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies the writes of the active release with a standby's code, and compares their outcomes with the recorded ones.
 * It works on a copy: the handler of a standby holds no state that is served. Runs on the applier, under the exclusive
 * lock.
 */
final class CheckedReplay {
    private final ReleasedState state;
    private final ReplayInput input;
    private final boolean forced;
    private final LongConsumer running;
    private final ReleaseLedger ledger;
    private final Map<Long, VoidDecision> decisions = new TreeMap<>();

    /** The writes of which a failed call has succeeded with this code. Further passes leave out their failed calls. */
    private final Set<String> repaired = new HashSet<>();

    private ReplayFindings findings = new ReplayFindings();

    /** Loads the snapshot of the input into an empty state. */
    interface Start {
        void load(ReplicatedState empty) throws IOException;
    }

    CheckedReplay(ReleasedState state, ReplayInput input, boolean forced, LongConsumer running) {
        this.state = state;
        this.input = input;
        this.forced = forced;
        this.running = running;
        this.ledger = state.tracker().ledger();
        input.entries().stream()
                .map(VoidDecision::of)
                .filter(Objects::nonNull)
                .forEach(each -> decisions.put(each.content().first(), each));
    }

    ReplayFindings findings() {
        return findings;
    }

    /** Returns the state at the seal. It takes one pass, and at most one more for each repaired write. */
    ReplicatedState run(Start start, ApplyProgress progress) throws IOException {
        while (true) {
            Set<String> leftOut = Set.copyOf(repaired);
            findings = new ReplayFindings();
            ReplicatedState copy = state.state().sibling().decidedBy(decisions::get);
            copy.releases().standIn(new ReleaseTracker.StandIn(ledger.active(), ledger.opened(), forced));
            start.load(copy);
            for (Entry entry : input.entries()) {
                progress.recordProgress();
                if (entry.index() < input.seal()) {
                    running.accept(entry.index());
                    apply(copy, entry, leftOut);
                }
            }
            running.accept(0);
            if (!forced || repaired.equals(leftOut)) {
                checkStart(copy.releases().trial());
                return copy;
            }
            state.release().code().discardReplay();
        }
    }

    private void apply(ReplicatedState copy, Entry entry, Set<String> leftOut) {
        if (entry.kind() != EntryKind.COMMAND || entry.index() < ledger.opened()) {
            copy.apply(entry);
            return;
        }
        List<String> writes = ReplayInput.writesOf(entry, state.handler());
        long recorded = input.outcomes().applyAsLong(entry.index());
        boolean threw = WriteOutcome.is(recorded, WriteOutcome.THREW);
        boolean skipped = WriteOutcome.is(recorded, WriteOutcome.SKIPPED);
        copy.releases().leaveOut(skipped || (threw && leftOut.containsAll(writes)));
        Applied result = copy.apply(entry);
        if (result.kind() == Applied.Kind.RESULT) {
            long outcome = WriteOutcome.of(entry, result, copy, state.release().code());
            compare(writes, recorded, outcome, result);
            if (threw && WriteOutcome.is(outcome, WriteOutcome.RETURNED)) {
                repaired.addAll(writes);
            }
        } else if (recorded == WriteOutcome.UNKNOWN ? forced && result.kind() == Applied.Kind.UNSUPPORTED : !skipped) {
            // Leaving out a failed call is a loss too, because it may have changed the state before it threw.
            findings.add(ReplayFindings.DROPPED + (threw ? "failed calls of " : ""), writes);
        }
    }

    private void compare(List<String> writes, long recorded, long outcome, Applied result) {
        findings.add("", writes);
        // A result that is only its tag says nothing about the effect of changed code.
        boolean blind = result.result().length <= 1 && input.changed().containsAll(writes);
        if (recorded != WriteOutcome.UNKNOWN && recorded != outcome) {
            findings.add(ReplayFindings.CHANGED, writes);
        } else if (recorded == WriteOutcome.UNKNOWN || blind) {
            findings.add(ReplayFindings.UNCHECKED, writes);
        }
    }

    /** Adds what the state had lost before the first write. */
    private void checkStart(@Nullable Trial loaded) {
        if (input.crossesSwitch(ledger.opened())) {
            findings.add(
                    ReplayFindings.DROPPED, List.of("the switch at index " + ledger.opened() + " with its migrations"));
        }
        findings.add(ReplayFindings.DROPPED, unaccepted(loaded));
    }

    private List<String> unaccepted(@Nullable Trial loaded) {
        return loaded == null
                ? List.of()
                : state.release().unaccepted(loaded, ledger).losses();
    }

    /**
     * Loads the saved result of {@link #run}, and lists the elements that this merges because a write has made them
     * equal. Returns the merged state, which the switch loads without a further loss, or null if nothing is lost.
     */
    @Nullable
    ReplicatedState merge(InputStream saved) throws IOException {
        ReplicatedState copy = state.state().sibling();
        copy.releases().standIn(new ReleaseTracker.StandIn(ledger.active(), ledger.opened(), false));
        copy.load(saved);
        Trial loaded = copy.releases().trial();
        findings.add(ReplayFindings.DROPPED, unaccepted(loaded));
        return loaded == null || loaded.losses().isEmpty() ? null : copy;
    }

    /** Makes the replayed writes count as answered, so that this node can no longer agree to void one. */
    void claim() {
        SnapshotMark from = input.from();
        long covered = Math.max(ledger.opened(), from == null ? 0 : from.last().index());
        ApplyGate gate = state.gate();
        if (gate != null && !gate.claim(input.seal(), index -> index <= covered || decisions.containsKey(index))) {
            throw new IllegalStateException("a replica may have given up one of the writes");
        }
    }
}

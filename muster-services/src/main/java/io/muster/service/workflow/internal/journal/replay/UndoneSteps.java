package io.muster.service.workflow.internal.journal.replay;

import io.muster.service.internal.Bytes;
import io.muster.service.workflow.internal.journal.state.Extras;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tracks, for one replay, which activities and children each compensation undoes. */
final class UndoneSteps {
    private final List<Target> targets = new ArrayList<>();

    /** The positions of activities and children. {@code together} marks those started with no wait since the last. */
    private final BitSet effects = new BitSet();

    private final BitSet together = new BitSet();
    private final BitSet joined = new BitSet();

    /** The steps joined since the latest group of activities or children began, except earlier steps that failed. */
    private BitSet joinedSince = new BitSet();

    private int firstOfLatest;
    private boolean awaitedSinceEffect = true;
    private int lastEffect = -1;
    private @Nullable Target running;
    private final BitSet undone = new BitSet();
    private int undoneFrom = Integer.MAX_VALUE;

    /**
     * What a compensation undoes.
     *
     * @param from the position from which a retry must replay the code
     * @param slots the steps that it undoes, or null for the first activity or child from that position on and those
     *     that start together with it
     */
    private record Target(int from, @Nullable BitSet slots) {}

    /** Notes the start of an activity or a child. */
    void started(int slot) {
        if (awaitedSinceEffect) {
            firstOfLatest = slot;
            joinedSince = new BitSet();
        }
        together.set(slot, !awaitedSinceEffect);
        effects.set(slot);
        awaitedSinceEffect = false;
        lastEffect = slot;
    }

    void awaited(int slot, boolean succeeded) {
        awaitedSinceEffect = true;
        if (effects.get(slot) && !joined.get(slot) && (succeeded || slot >= firstOfLatest)) {
            joinedSince.set(slot);
        }
        joined.set(slot);
    }

    /**
     * Registers a compensation for the latest activities and children, and returns its number. It undoes those that the
     * code has joined, or all if it has joined none.
     */
    int ofLatest() {
        BitSet slots = (BitSet) joinedSince.clone();
        if (slots.nextSetBit(firstOfLatest) < 0) {
            slots.set(firstOfLatest, lastEffect + 1);
        }
        return add(new Target(slots.isEmpty() ? 0 : Math.min(firstOfLatest, slots.nextSetBit(0)), slots));
    }

    /** Registers a compensation for the next activity or child and those started with it. Returns its number. */
    int ofNext(int calls) {
        return add(new Target(calls, null));
    }

    private int add(Target target) {
        targets.add(target);
        return targets.size() - 1;
    }

    /** Notes that a compensation begins. Its target counts as undone once the compensation makes a step. */
    void begins(int number) {
        running = targets.get(number);
    }

    /** Notes a step of the running compensation, and returns whether that is its first. */
    boolean madeStep() {
        Target target = running;
        if (target == null) {
            return false;
        }
        running = null;
        undoneFrom = Math.min(undoneFrom, target.from());
        if (target.slots() != null) {
            undone.or(target.slots());
        } else {
            int slot = effects.nextSetBit(target.from());
            for (boolean first = true; slot >= 0 && (first || together.get(slot)); first = false) {
                undone.set(slot);
                slot = effects.nextSetBit(slot + 1);
            }
        }
        return true;
    }

    /** Returns what the compensations have undone so far. {@code firstSlot} is the position of their first step. */
    Extras.Compensations report(int firstSlot) {
        return new Extras.Compensations(
                firstSlot, Math.min(undoneFrom, firstSlot), Bytes.of(undone.toByteArray()), targets.size());
    }

    /** Returns whether the code has registered as many compensations as when the recorded ones began. */
    boolean hasAll(Extras.Compensations begun) {
        return begun.registered() > 0 && begun.registered() == targets.size();
    }
}

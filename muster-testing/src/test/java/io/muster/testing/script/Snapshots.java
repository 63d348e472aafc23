package io.muster.testing.script;

import io.muster.raft.Effect;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.Input;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot state of a scripted node: the stored snapshot, what the next one would cover, and the one offered to it.
 */
final class Snapshots {
    private final ScriptWorld world;
    private final ScriptNode node;
    private @Nullable SnapshotMark saved;
    private EntryId applied = EntryId.ZERO;
    private Payload members = Payload.EMPTY;
    private Effect.@Nullable FetchSnapshot wanted;

    Snapshots(ScriptWorld world, ScriptNode node) {
        this.world = world;
        this.node = node;
    }

    /** Returns the stored snapshot, or null. */
    @Nullable
    SnapshotMark saved() {
        return saved;
    }

    /** Initializes the state machine from the stored snapshot. */
    void start() {
        SnapshotMark found = saved;
        applied = found == null ? EntryId.ZERO : found.last();
        members = found == null ? node.config().members().encode() : found.members();
        wanted = null;
    }

    void applied(Entry entry) {
        applied = entry.id();
        members = entry.kind() == EntryKind.CONFIG ? entry.payload() : members;
    }

    /** Takes a durable snapshot, and reports it to the replica if {@code told} is true. */
    void take(long retain, boolean told) {
        if (applied.index() == 0) {
            throw new CommandException(node.name() + " has applied nothing");
        }
        SnapshotMark mark = new SnapshotMark(applied, members);
        saved = mark;
        world.line(node.name() + " has a snapshot of " + ScriptFormat.id(applied));
        if (told) {
            node.step(new Input.SnapshotTaken(mark, retain));
        }
    }

    void offered(Effect.FetchSnapshot fetch) {
        wanted = fetch;
        world.line(node.name() + " wants the snapshot of "
                + ScriptFormat.id(fetch.mark().last()) + " from " + ScriptFormat.node(fetch.from()));
    }

    /** Fetches and stores the current snapshot of the node that made the last offer. */
    void fetch(boolean told) {
        Effect.FetchSnapshot offer = wanted;
        SnapshotMark found = offer == null
                ? null
                : world.node(ScriptFormat.node(offer.from())).snapshots().saved;
        if (found == null) {
            throw new CommandException("no snapshot was offered to " + node.name());
        }
        wanted = null;
        saved = found;
        world.line(node.name() + " has fetched the snapshot of " + ScriptFormat.id(found.last()));
        if (told) {
            node.step(new Input.SnapshotFetched(found));
        }
    }

    void restore(SnapshotMark mark) {
        applied = mark.last();
        members = mark.members();
        world.highlight(node.name() + " restores the snapshot of " + ScriptFormat.id(mark.last()));
    }
}

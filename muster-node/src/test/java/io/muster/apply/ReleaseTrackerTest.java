package io.muster.apply;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.CommandId;
import io.muster.StateMachine;
import io.muster.apply.entry.Applied;
import io.muster.apply.entry.ApplyLimits;
import io.muster.apply.entry.Envelope;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.codec.type.FieldKeeping;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.release.LocalRelease;
import io.muster.release.ReleaseEntry;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Applies one log with the code of two releases. */
class ReleaseTrackerTest {

    static final class Sum implements StateMachine<Long, Long> {
        private final transient long factor;
        private long sum;

        Sum(long factor) {
            this.factor = factor;
        }

        @Override
        public Long apply(Long command, ApplyContext context) {
            sum += factor * command;
            return sum;
        }

        @Override
        public long digest() {
            return sum;
        }

        @Override
        public String codeVersion() {
            return "times " + factor;
        }
    }

    private final class Node {
        final Sum machine;
        final TypedStateMachine handler;
        final LocalRelease release;
        final ReplicatedState state;

        Node(long factor) {
            machine = new Sum(factor);
            handler = TypedStateMachine.of(machine);
            release = new LocalRelease(handler.traits().code(), "", () -> 0);
            state = new ReplicatedState("g", handler, ApplyLimits.DEFAULT, release);
        }

        Node from(byte[] snapshot) throws IOException {
            state.load(new ByteArrayInputStream(snapshot));
            return this;
        }

        /** Applies the rest of the log, and returns the outcome of its last entry. */
        Applied.Kind catchUp() {
            Applied.Kind last = null;
            for (Entry entry : log.subList((int) state.applied(), log.size())) {
                last = state.apply(entry).kind();
            }
            return last;
        }

        byte[] save() throws IOException {
            catchUp();
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            state.save(out);
            return out.toByteArray();
        }
    }

    private final List<Entry> log = new ArrayList<>();
    private final Node old = new Node(1);

    private long append(EntryKind kind, byte[] envelope) {
        log.add(new Entry(log.size() + 1, 1, kind, Envelope.stamp(envelope, 1_000 + log.size())));
        return log.size();
    }

    private long append(ReleaseEntry entry) {
        return append(EntryKind.SESSION, Envelope.release(entry));
    }

    private void add(long sequence) {
        append(EntryKind.COMMAND, Envelope.command(new CommandId(9, sequence), 0, null, old.handler.encode(1L)));
    }

    private long seal(Node target) {
        old.catchUp();
        return append(new ReleaseEntry.Seal(
                old.state.releases().ledger().resolved(), target.release.id(), 1, FieldKeeping.NONE));
    }

    private void copy(long seal, byte[] base) {
        append(new ReleaseEntry.Chunk(seal, 1, 1, 0, base.length, Payload.wrap(base)));
    }

    @BeforeEach
    void openTheFirstRelease() throws IOException {
        append(EntryKind.SESSION, Envelope.open(9, 60_000, 0));
        long seal = seal(old);
        copy(seal, old.save());
        append(new ReleaseEntry.Open(seal));
        add(1);
    }

    @Test
    void aStandbyAppliesNothing() throws IOException {
        Node standby = new Node(10).from(old.save());

        add(2);

        assertEquals(Applied.Kind.NOTHING, standby.catchUp());
        assertFalse(standby.state.releases().runsActiveRelease());
        assertEquals(1, standby.machine.sum);
    }

    @Test
    void aCommandAfterTheSealIsSkippedAndRunsOnceUnderTheNextRelease() throws IOException {
        Node next = new Node(10);
        long seal = seal(next);
        byte[] base = old.save();
        add(2);
        assertEquals(Applied.Kind.PAUSED, old.catchUp());
        copy(seal, base);
        append(new ReleaseEntry.Open(seal));

        add(1);
        assertEquals(Applied.Kind.DUPLICATE, next.catchUp());
        add(2);

        assertEquals(Applied.Kind.RESULT, next.catchUp());
        assertEquals(Applied.Kind.NOTHING, old.catchUp());
        assertEquals(List.of(1L, 11L), List.of(old.machine.sum, next.machine.sum));
    }

    @Test
    void aSnapshotDuringASwitchIsThatOfTheSeal() throws IOException {
        Node next = new Node(10);
        long seal = seal(next);
        byte[] base = old.save();
        append(new ReleaseEntry.Announce(1, 1, 1, ""));
        copy(seal, base);

        assertArrayEquals(base, old.save());
        append(new ReleaseEntry.Open(seal));
        next.from(base).catchUp();
        Node replaying = new Node(10);
        replaying.catchUp();

        assertTrue(next.state.releases().runsActiveRelease());
        assertEquals(replaying.state.digest(), next.state.digest());
    }

    @Test
    void anAbortedSwitchLeavesAllReplicasEqual() throws IOException {
        long seal = seal(new Node(10));
        Node restarted = new Node(1).from(old.save());
        add(2);
        append(new ReleaseEntry.Abort(seal, "why"));

        add(2);

        assertArrayEquals(old.save(), restarted.save());
        assertEquals(2, restarted.machine.sum);
    }
}

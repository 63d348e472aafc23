package io.muster.node.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.codec.msgpack.OlderReaders;
import io.muster.node.fixture.PlainPorts;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Membership;
import io.muster.spi.CommandHandler;
import io.muster.spi.StateWriter;
import io.muster.wire.HandshakeInfo;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OlderReadersTest {
    private final List<Boolean> seen = new ArrayList<>();
    private final GroupStateMachine state = new GroupStateMachine("g", new CommandHandler() {
        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
            return command;
        }

        @Override
        public void save(OutputStream out) {
            seen.add(OlderReaders.exist());
        }

        @Override
        public StateWriter freeze() {
            seen.add(OlderReaders.exist());
            return this::save;
        }
    });

    @Test
    void anAbsentMemberMayBeOlderUnlessTheLogVouchesForIt() {
        var peers = new PlainPorts(true).peerAdmission().peerRegistry();
        assertTrue(peers.hasMemberBelow(HandshakeInfo.LEVEL_SHARED_VALUES, Membership.ofVoters(1, 2), false));
        assertFalse(peers.hasMemberBelow(HandshakeInfo.LEVEL_SHARED_VALUES, Membership.ofVoters(1, 2), true));
    }

    @Test
    void eachStepOfASnapshotKnowsOfAnOlderMember() throws IOException {
        PlainPorts node = new PlainPorts(true);
        state.findOldestReaderWith(members -> node.peerAdmission()
                        .peerRegistry()
                        .hasMemberBelow(HandshakeInfo.LEVEL_SHARED_VALUES, Membership.decode(members), true)
                ? OlderReaders.Oldest.WITHOUT_SHARED_VALUES
                : OlderReaders.Oldest.CURRENT);
        state.apply(
                List.of(new Entry(
                        1, 1, EntryKind.CONFIG, Membership.ofVoters(1, 2).encode())),
                () -> {});
        for (long peer : new long[] {3, 2}) {
            node.meets(peer, false);
            state.save(OutputStream.nullOutputStream());
            state.freeze().write(OutputStream.nullOutputStream());
        }
        assertEquals(List.of(false, false, false, true, true, true), seen);
        assertFalse(OlderReaders.exist());
    }
}

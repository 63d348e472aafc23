package io.muster.node.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandId;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.apply.entry.BulkFormat;
import io.muster.apply.entry.Envelope;
import io.muster.node.fixture.Numbered;
import io.muster.node.fixture.PlainPorts;
import io.muster.node.peer.PeerRegistry;
import io.muster.raft.Payload;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CommandCompatibilityTest {
    private static final CommandId ID = new CommandId(7, 1);

    private final PlainPorts node = new PlainPorts(true);
    private final Numbered handler = new Numbered();
    private final CommandCompatibility versions = new CommandCompatibility(node, handler, null, () -> false);

    private @Nullable MusterException refusal(int command) {
        return versions.refusalOfMembers(ID, Payload.wrap(Envelope.command(ID, 0, null, Numbered.command(command))));
    }

    private void assertLacks(String member, int command) {
        MusterException refusal = Objects.requireNonNull(refusal(command));
        assertTrue(refusal.getMessage().contains("member '" + member + "'"), refusal::getMessage);
        assertEquals(Outcome.DEFINITE, refusal.outcome());
        assertEquals(ID, refusal.commandId().orElseThrow());
    }

    @Test
    void leaderAcceptsOnlyCommandsThatAllMembersKnow() {
        assertNull(refusal(3), "nobody was met");
        node.meets(2, false, 2, 1);
        assertNull(refusal(3));
        assertEquals(0, handler.asked(), "all run the same version: nothing is looked into");

        node.meets(3, false, 1);
        assertNull(refusal(1));
        assertLacks("n3", 2);
        assertNull(refusal(0), "it does not say what it is");
        node.meets(3, true, 1);
        assertNull(refusal(2), "a witness applies nothing");
    }

    @Test
    void olderLeaderRefusesCommandsThatItDoesNotKnow() {
        node.meets(2, false, 1, 2, 3);
        assertLacks("n1", 3);
        assertNull(refusal(2));
    }

    @Test
    void commandIsNotBlockedByRemovedMembersOrByMembersWhoseSupportIsUnknown() {
        PeerRegistry all = node.peerAdmission().peerRegistry();
        node.meets(3, false, 1);
        assertEquals("n3", all.memberLacking(2, key -> "n" + key));
        assertNull(all.memberLacking(2, key -> null));
        node.meets(3, false);
        assertNull(all.memberLacking(2, key -> "n" + key));
    }

    /** A peer with too many commands lists none, and may have some that this leader lacks. */
    @Test
    void leaderRefusesACommandThatItCannotApplyEvenIfAPeerMightSupportIt() {
        node.meets(3, false);
        assertNull(refusal(2));
        assertLacks("n1", 5);
    }

    /** Otherwise downgrading one member would disable the command for all others. */
    @Test
    void leaderAcceptsAPreviouslyAppliedCommandTypeEvenIfAMemberDoesNotSupportIt() {
        node.meets(3, false, 1);
        assertLacks("n3", 2);
        handler.applied(2);
        assertNull(refusal(2));
    }

    private static Payload bulk(int first, int second) {
        byte[] commands = BulkFormat.pack(List.of(Numbered.command(first), Numbered.command(second)));
        byte[] envelope = Envelope.command(ID, 0, null, commands);
        Envelope.markBulk(envelope);
        return Payload.wrap(envelope);
    }

    @Test
    void bulkWriteIsRefusedIfAMemberDoesNotKnowOneOfItsCommands() {
        node.meets(3, false, 1);
        assertNull(versions.refusalOfMembers(ID, bulk(1, 1)));
        assertTrue(versions.refusalOfMembers(ID, bulk(1, 2)).getMessage().contains("member 'n3'"));
    }
}

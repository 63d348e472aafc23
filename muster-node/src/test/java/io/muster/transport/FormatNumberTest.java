package io.muster.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.node.fixture.Hellos;
import io.muster.wire.ClusterTraits;
import io.muster.wire.FormatNumber;
import io.muster.wire.FrameKind;
import io.muster.wire.Greeting;
import io.muster.wire.HandshakeInfo;
import io.muster.wire.Hello;
import io.muster.wire.HelloCodec;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests which versions of Muster a node admits, with the handshakes that the released ones send. */
class FormatNumberTest {
    private static final LocalNode ME = new LocalNode("n1", LoopbackTransports.CLUSTER, List.of(), "test", 1, 0);

    /** Returns what a node receives from a member with a format number, which is 0 if it announces none. */
    private static Hello released(int lane, long directoryId, int format) {
        List<String> none = List.of();
        HandshakeInfo.Admission nothing = HandshakeInfo.Admission.NOTHING;
        return received(Hellos.with(
                RawClient.greeting("n2").lane(lane).format(format).hello(),
                new HandshakeInfo(
                        directoryId,
                        1,
                        "",
                        1,
                        nothing,
                        0,
                        false,
                        none,
                        0,
                        false,
                        0,
                        none,
                        List.of(),
                        Set.of(),
                        0,
                        ClusterTraits.NONE,
                        Map.of(),
                        Map.of(),
                        0)));
    }

    private static Hello received(Hello sent) {
        return HelloCodec.decode(HelloCodec.encode(sent, FrameKind.HELLO));
    }

    private static HandshakeRules.Refusal answer(Hello theirs) {
        return HandshakeRules.answer(ME, theirs, new Dial(PeerAddress.of("n2", "127.0.0.1", 1), theirs.lane()));
    }

    @Test
    void aMemberOfThePreviousReleaseIsAdmitted() {
        Hello previous = released(Hello.CONTROL, 9, FormatNumber.PREVIOUS);
        assertEquals(FormatNumber.PREVIOUS, previous.format());
        assertNull(HandshakeRules.accept(ME, previous));
        assertNull(answer(previous));
    }

    @Test
    void anOlderMemberIsRefusedInBothDirectionsAndToldWhatToRun() {
        for (int format : new int[] {0, FormatNumber.PREVIOUS - 1}) {
            Hello older = released(Hello.CONTROL, 9, format);
            for (HandshakeRules.Refusal refusal : List.of(HandshakeRules.accept(ME, older), answer(older))) {
                assertEquals(DisconnectReason.NO_COMMON_VERSION, refusal.reason());
                assertTrue(refusal.text().contains("first run " + FormatNumber.PREVIOUS_VERSION), refusal.text());
            }
        }
    }

    @Test
    void anOlderNodeCannotAskToJoinButShowsThatItsClusterExists() {
        Hello probe = released(Hello.PROBE, 9, FormatNumber.PREVIOUS - 1);
        assertEquals(
                DisconnectReason.NO_COMMON_VERSION,
                HandshakeRules.accept(ME, probe).reason());
        assertNull(answer(probe));
    }

    @Test
    void anOlderNodeWithoutDataLearnsOfTheCluster() {
        assertNull(HandshakeRules.accept(ME, released(Hello.PROBE, 0, 0)));
    }

    @Test
    void aClientAnnouncesItsNumberWithoutActingAsAMember() {
        Greeting client = RawClient.greeting("web~0123456789abcdef").lane(Hello.BULK);
        Hello current = received(client.hello());
        assertEquals(FormatNumber.CURRENT, current.format());
        assertEquals(HandshakeInfo.NONE, current.info());
        assertNull(HandshakeRules.accept(ME, current));
        assertNull(HandshakeRules.accept(
                ME, received(client.format(FormatNumber.PREVIOUS).hello())));
    }

    @Test
    void anOlderClientIsRefusedAndToldWhatToRun() {
        for (int lane : new int[] {Hello.BULK, Hello.PROBE}) {
            Greeting client = RawClient.greeting("web~0123456789abcdef").lane(lane);
            HandshakeRules.Refusal refusal =
                    HandshakeRules.accept(ME, received(client.format(0).hello()));
            assertEquals(DisconnectReason.NO_COMMON_VERSION, refusal.reason());
            assertTrue(refusal.text().contains("client to " + FormatNumber.PREVIOUS_VERSION), refusal.text());
        }
    }
}

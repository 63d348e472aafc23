package io.muster.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.StateMachine;
import io.muster.codec.msgpack.Unpacker;
import io.muster.node.groups.ClientDirectory;
import io.muster.node.loop.LeaderReport;
import io.muster.raft.EntryId;
import io.muster.raft.Membership;
import io.muster.testing.scale.Timeouts;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Compares the bodies of the requests between clients and members with those of the release 4539715e. A client may stay
 * on its release for long after the members have been upgraded.
 */
class GoldenClientMessagesTest {
    private static final Duration TIMEOUT = Timeouts.seconds(30);

    /** A linearizable read of the state of the group {@code default}. */
    private static final String READ = "0301ac4c494e454152495a41424c4500cd753000c400";

    private static final String STATE = "91a953756d2e746f74616c2a";
    private static final String LEADERS =
            "01c4270100030000000000000001020000000000000000000002020000000000000000000003020000000105cd012c070028";

    static final class Sum implements StateMachine<Integer, Long> {
        private long total;

        @Override
        public Long apply(Integer amount, ApplyContext context) {
            total += amount;
            return total;
        }
    }

    @Test
    void aMemberAnswersARecordedRead() throws Exception {
        try (MusterNode member = MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n1")
                .host("127.0.0.1")
                .port(0)
                .memory()
                .group(MusterNode.DEFAULT_GROUP, new Sum())
                .start()) {
            assertEquals(42, member.group(MusterNode.DEFAULT_GROUP).<Long>write(42, TIMEOUT));
            long written = member.status(MusterNode.DEFAULT_GROUP).appliedIndex();

            Unpacker answer = new Unpacker(member.requests()
                    .send("n1", "muster.release", HexFormat.of().parseHex(READ), TIMEOUT)
                    .get());

            assertEquals(0, answer.integer(), "the outcome");
            assertTrue(answer.integer() >= written, "the index");
            assertTrue(answer.integer() > 0, "the log time");
            assertEquals(0, answer.integer(), "the handle of a further part");
            long size = answer.integer();
            assertEquals(STATE, HexFormat.of().formatHex(answer.binary()));
            assertEquals(STATE.length() / 2, size);
        }
    }

    @Test
    void theListOfLeadersKeepsItsBeginning() throws ReflectiveOperationException {
        Constructor<?> led =
                Class.forName(ClientDirectory.class.getName() + "$Led").getDeclaredConstructors()[0];
        Method encode = ClientDirectory.class.getDeclaredMethod("encode", Map.class);
        led.setAccessible(true);
        encode.setAccessible(true);
        LeaderReport report = new LeaderReport(1, new EntryId(300, 7), Membership.ofVoters(1, 2, 3), false, 0);

        byte[] message = (byte[]) encode.invoke(null, Map.of(5, led.newInstance(report, 40_000_000L)));

        assertEquals("muster.clients.leaders", ClientDirectory.TOPIC);
        String bytes = HexFormat.of().formatHex(message);
        assertTrue(bytes.startsWith(LEADERS), bytes);
    }
}

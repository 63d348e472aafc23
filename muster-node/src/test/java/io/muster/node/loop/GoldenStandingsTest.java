package io.muster.node.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.codec.msgpack.Unpacker;
import io.muster.node.standing.ReplicaStanding;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that this build knows the token and the names with which released versions report a standing. */
class GoldenStandingsTest {
    @Test
    void theTokenIsUnchanged() {
        assertEquals(0x8000_0000_0000_0003L, StandingExchange.TOKEN);
    }

    @ParameterizedTest
    @CsvSource({
        "a753455256494e47a84449535055544544, SERVING, DISPUTED",
        "a4534c4f57a5534f554e44, SLOW, SOUND",
        "a6534156494e47a5534f554e44, SAVING, SOUND",
        "a7424c4f434b4544a5534f554e44, BLOCKED, SOUND",
        "a75354414c4c4544a84449535055544544, STALLED, DISPUTED",
        "a753544f50504544a5534f554e44, STOPPED, SOUND",
        "a94f56455254414b454ea5534f554e44, OVERTAKEN, SOUND",
        "a9444946464552494e47a852454a4543544544, DIFFERING, REJECTED",
        "a75354414e444259a5534f554e44, STANDBY, SOUND",
        "a75749544e455353a5534f554e44, WITNESS, SOUND"
    })
    void aReportNamesAKindAndAVerdict(String report, ReplicaStanding.Kind kind, ReplicaStanding.Verdict verdict) {
        Unpacker in = new Unpacker(HexFormat.of().parseHex(report));
        assertEquals(kind, ReplicaStanding.Kind.valueOf(in.string()));
        assertEquals(verdict, ReplicaStanding.Verdict.valueOf(in.string()));
        in.finish();
    }
}

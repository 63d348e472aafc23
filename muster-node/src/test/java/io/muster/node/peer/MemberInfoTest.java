package io.muster.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class MemberInfoTest {
    private static final MemberInfo FULL = new MemberInfo("n4", "[2001:db8::1]:9993", -7, true, false);

    @Test
    void memberInfoRoundTripsAndItsEncodingOmitsUnsetFields() {
        assertEquals(FULL, MemberInfo.decode(FULL.encode().toArray()));
        assertEquals(
                MemberInfo.of("n1"),
                MemberInfo.decode(MemberInfo.of("n1").encode().toArray()));
        assertEquals(7, MemberInfo.of("n1").encode().size(), "a founder says its id and nothing else");
    }

    @Test
    void memberInfoWithTheLongestIdAndAddressStaysWithinTheEncodedSizeLimit() {
        MemberInfo longest = new MemberInfo("x".repeat(128), "h".repeat(253) + ":65535", Long.MIN_VALUE, true, false);
        assertTrue(longest.encode().size() <= Membership.ABOUT_MAX);
    }

    @Test
    void decodingMemberInfoSkipsUnknownFields() {
        Packer later = new Packer();
        later.map(2);
        later.string("zone");
        later.array(1);
        later.string("north");
        later.end();
        later.string("id");
        later.string("n1");
        later.end();
        assertEquals(MemberInfo.of("n1"), MemberInfo.decode(later.toByteArray()));
    }

    @Test
    void truncatedMemberInfoIsRejectedAndEmptyInfoGetsAPlaceholderNodeId() {
        byte[] bytes = FULL.encode().toArray();
        assertThrows(MalformedValueException.class, () -> MemberInfo.decode(Arrays.copyOf(bytes, bytes.length - 1)));
        Membership.Member unknown = new Membership.Member(255, Membership.Standing.VOTER, false, Payload.EMPTY);
        assertEquals("#ff", MemberInfo.of(unknown).id());
    }
}

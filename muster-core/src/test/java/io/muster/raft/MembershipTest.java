package io.muster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.raft.Membership.Change;
import io.muster.raft.Membership.Standing;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class MembershipTest {
    private static Payload text(String text) {
        return Payload.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static Change change(long key, Standing standing) {
        return new Change(key, standing, null);
    }

    @Test
    void aVoterChangeUsesAJointConfigurationUntilItCompletes() {
        Membership before = Membership.ofVoters(1, 2, 3);
        Membership joint = before.with(List.of(
                new Change(4, Standing.VOTER, text("n4")), change(1, Standing.GONE), change(2, Standing.LEARNER)));
        assertTrue(joint.electorate().joint());
        assertEquals(List.of(1L, 2L, 3L, 4L), joint.electorate().keys());
        assertEquals(List.of(3L, 4L), joint.electorate().voters().keys());
        Membership after = joint.settled();
        assertFalse(after.electorate().joint());
        assertNull(after.member(1));
        assertEquals(Standing.LEARNER, assertNotNull2(after.member(2)).standing());
        assertEquals(text("n4"), assertNotNull2(after.member(4)).about());
        assertSame(after, after.settled());
    }

    private static Membership.Member assertNotNull2(Membership.@org.jspecify.annotations.Nullable Member member) {
        assertNotNull(member);
        return java.util.Objects.requireNonNull(member);
    }

    @Test
    void addingALearnerNeedsNoJointConsensus() {
        Membership next = Membership.ofVoters(1, 2, 3).with(List.of(change(4, Standing.LEARNER)));
        assertFalse(next.electorate().joint());
        assertEquals("voters [1, 2, 3] learners [4]", next.toString());
    }

    @Test
    void anInvalidChangeIsRefusedWithTheReason() {
        Membership three = Membership.ofVoters(1, 2, 3);
        assertRefused("not a member", three, change(9, Standing.GONE));
        assertRefused("nothing would change", three, change(1, Standing.VOTER));
        assertRefused("twice", three, change(1, Standing.GONE), change(1, Standing.LEARNER));
        assertRefused("no voter would be left", Membership.ofVoters(1), change(1, Standing.LEARNER));
        assertRefused("in progress", three.with(List.of(change(1, Standing.GONE))), change(2, Standing.GONE));
    }

    private static void assertRefused(String why, Membership from, Change... changes) {
        String said = String.valueOf(assertThrows(IllegalArgumentException.class, () -> from.with(List.of(changes)))
                .getMessage());
        assertTrue(said.contains(why), said);
    }

    @Test
    void anEncodedMembershipDecodesUnchangedButIsRejectedIfTruncatedOrPadded() {
        Membership joint = Membership.ofVoters(1, -2, 3)
                .with(List.of(new Change(4, Standing.VOTER, text("n4 host:9993")), change(-2, Standing.LEARNER)));
        byte[] bytes = joint.encode().toArray();
        assertEquals(joint, Membership.decode(Payload.wrap(bytes)));
        for (int length = 0; length < bytes.length; length++) {
            Payload cut = Payload.wrap(Arrays.copyOf(bytes, length));
            assertThrows(IllegalArgumentException.class, () -> Membership.decode(cut), "cut at " + length);
        }
        byte[] longer = Arrays.copyOf(bytes, bytes.length + 1);
        assertThrows(IllegalArgumentException.class, () -> Membership.decode(Payload.wrap(longer)));
    }

    /** Departing members count towards the limit until the change completes. */
    @Test
    void aChangeThatExceedsTheMaximumMemberCountIsRefused() {
        Membership many = Membership.ofVoters(LongStream.rangeClosed(1, 199).toArray());
        assertRefused("200 members", many, change(1, Standing.GONE), change(200, Standing.LEARNER));
        Membership fewer = Membership.ofVoters(LongStream.rangeClosed(1, 198).toArray());
        Membership joint = fewer.with(List.of(change(1, Standing.GONE), change(200, Standing.LEARNER)));
        assertEquals(joint, Membership.decode(joint.encode()));
    }
}

package io.muster.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.apply.entry.Envelope;
import io.muster.apply.entry.MalformedEnvelopeException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.FieldKeeping;
import io.muster.codec.type.KeptCost;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import io.muster.release.ReleaseEntry.Abort;
import io.muster.release.ReleaseEntry.AcceptLoss;
import io.muster.release.ReleaseEntry.Announce;
import io.muster.release.ReleaseEntry.Approve;
import io.muster.release.ReleaseEntry.Chunk;
import io.muster.release.ReleaseEntry.Open;
import io.muster.release.ReleaseEntry.Report;
import io.muster.release.ReleaseEntry.Seal;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReleaseLedgerTest {

    private static final long A = 10;
    private static final long B = 11;
    private static final long C = 12;
    private static final List<Long> MEMBERS = List.of(1L, 2L, 3L);

    private ReleaseLedger ledger = ReleaseLedger.EMPTY;
    private long index;
    private long lastCommand;

    private long log(ReleaseEntry entry) {
        ledger = ledger.after(entry, ++index, 0, lastCommand);
        return index;
    }

    private long command() {
        lastCommand = ++index;
        return index;
    }

    private long seal(long target) {
        return log(new Seal(ledger.resolved(), target, 1, FieldKeeping.NONE));
    }

    private static Chunk chunk(long seal, long attempt, long donor, long offset) {
        return new Chunk(seal, attempt, donor, offset, 2, Payload.wrap(new byte[1]));
    }

    private void open(long target) {
        long seal = seal(target);
        log(chunk(seal, 1, 7, 0));
        log(chunk(seal, 1, 7, 1));
        log(new Open(seal));
    }

    private void announce(long member, long release) {
        log(new Announce(member, 1, release, ""));
    }

    @Test
    void aReleaseOpensOnlyWithItsWholeBase() {
        long seal = seal(A);
        log(chunk(seal, 1, 7, 0));
        log(new Open(seal));
        assertEquals(0, ledger.active());

        log(chunk(seal, 1, 7, 1));
        long opened = log(new Open(seal));

        assertEquals(List.of(A, opened), List.of(ledger.active(), ledger.opened()));
    }

    @Test
    void chunksOfDifferentCopiesAreNeverMixed() {
        long seal = seal(A);
        log(chunk(seal, 1, 7, 0));

        log(chunk(seal, 1, 8, 1));
        log(chunk(seal, 1, 7, 0));
        log(chunk(seal, 2, 8, 1));
        assertEquals(new Switch.Base(1, 7, 1, 2), ledger.pending().base());

        log(chunk(seal, 2, 8, 0));
        log(chunk(seal, 1, 7, 1));
        assertEquals(new Switch.Base(2, 8, 1, 2), ledger.pending().base());
    }

    @Test
    void aCompleteBaseIsFinal() {
        long seal = seal(A);
        log(chunk(seal, 1, 7, 0));
        log(chunk(seal, 1, 7, 1));

        log(chunk(seal, 2, 8, 0));

        assertEquals(new Switch.Base(1, 7, 2, 2), ledger.pending().base());
    }

    @Test
    void theEntriesOfAnEndedSwitchHaveNoEffectOnTheNext() {
        open(A);
        Seal late = new Seal(ledger.resolved(), B, 1, FieldKeeping.NONE);
        long old = log(late);
        log(new Abort(old, "why"));
        log(late);
        assertNull(ledger.pending());

        long seal = seal(C);
        log(chunk(old, 1, 7, 0));
        log(new Report(old, 1, 0));
        log(new Abort(old, "why"));
        assertEquals(Switch.Base.NONE, ledger.pending().base());
        assertEquals(Map.of(), ledger.pending().reports());
        log(chunk(seal, 1, 7, 0));
        log(chunk(seal, 1, 7, 1));
        log(new Open(old));

        assertNotNull(ledger.pending());
    }

    @Test
    void aSnapshotOfAnEarlierReleaseIsNoBase() {
        open(A);
        long early = command();
        open(B);
        long seal = seal(C);
        MEMBERS.forEach(member -> log(new Report(seal, member, 0)));

        assertFalse(ledger.acceptsBase(early, MEMBERS));
        assertTrue(ledger.acceptsBase(ledger.opened(), MEMBERS));
    }

    @Test
    void commandsAreDroppedOnlyIfAllMembersReportThatTheyDidNotApplyThem() {
        open(A);
        long first = command();
        long second = command();
        long third = command();
        long seal = seal(B);
        log(new Report(seal, 1, first));
        log(new Report(seal, 2, second));
        assertTrue(ledger.acceptsBase(third, MEMBERS));
        assertFalse(ledger.acceptsBase(second, MEMBERS));

        log(new Report(seal, 3, first));

        assertTrue(ledger.acceptsBase(second, MEMBERS));
        assertFalse(ledger.acceptsBase(first, MEMBERS));
    }

    @Test
    void commandsAreNotDroppedIfAMemberMayHaveLeftAfterApplyingThem() {
        open(A);
        long first = command();
        command();
        ledger = ledger.afterConfiguration(++index, Membership.ofVoters(1, 2));
        long seal = seal(B);
        log(new Report(seal, 1, first));
        log(new Report(seal, 2, first));

        assertFalse(ledger.acceptsBase(first, List.of(1L, 2L)));
    }

    @Test
    void theReleaseOfMostVotersIsDesiredAndOtherwiseTheLatest() {
        open(A);
        MEMBERS.forEach(member -> announce(member, A));

        announce(3, B);
        assertEquals(A, ledger.desired(MEMBERS));
        assertEquals(B, ledger.desired(List.of(2L, 3L)));
        announce(2, C);
        // A restart with the same release does not make it the latest.
        announce(1, A);
        assertEquals(C, ledger.desired(MEMBERS));
        announce(1, B);
        assertEquals(B, ledger.desired(MEMBERS));
    }

    @Test
    void aConsentDoesNotOutlastItsDeployment() {
        open(A);
        announce(1, B);
        log(new AcceptLoss(B));
        assertTrue(ledger.acceptsLossBy(B));
        announce(1, A);
        assertFalse(ledger.acceptsLossBy(B));

        announce(1, B);
        log(new AcceptLoss(B));
        log(new Approve(B));
        open(B);

        assertFalse(ledger.acceptsLossBy(B) || ledger.isApproved(B));
    }

    @Test
    void aLongListOfLossesIsAcceptedInTheShownParts() {
        open(A);
        List<String> losses = List.of("a".repeat(100), "b".repeat(200), "c, d. e\n");
        Trial trial = new Trial(1, null, losses, 0, Trial.Pause.UNKNOWN, new KeptCost());
        for (int shown = 1; shown <= losses.size(); shown++) {
            log(new Announce(
                    1, 1, B, ReleaseEntry.text(trial.without(ledger.consents(B)).problem(false))));
            log(new AcceptLoss(B));
            assertEquals(
                    losses.subList(shown, losses.size()),
                    trial.without(ledger.consents(B)).losses());
        }
    }

    @Test
    void theEncodingOfEntriesNeverChanges() {
        Map<ReleaseEntry, String> golden = Map.of(
                new Announce(1, 2, 3, "x"),
                "01010203a178",
                new Seal(1, 2, 3, FieldKeeping.NONE),
                "02010203",
                new Seal(1, 2, 3, new FieldKeeping(true, List.of(7L, 8L))),
                "020102fc020708",
                new Report(1, 2, 3),
                "03010203",
                new Chunk(1, 2, 3, 4, 5, Payload.wrap(new byte[] {6})),
                "040102030405c40106",
                new Open(1),
                "0501",
                new Abort(1, "x"),
                "0601a178",
                new Approve(1),
                "0701",
                new AcceptLoss(1),
                "0801");
        golden.forEach((entry, hex) -> {
            byte[] envelope = Envelope.release(entry);
            assertEquals("00000000000000000102" + hex, HexFormat.of().formatHex(envelope));
            assertEquals(entry, Envelope.decodeRelease(Payload.wrap(envelope)));
            byte[] cut = Arrays.copyOf(envelope, envelope.length - 1);
            assertThrows(MalformedEnvelopeException.class, () -> Envelope.check(EntryKind.SESSION, cut));
        });
    }

    @Test
    void theEncodingInSnapshotsNeverChanges() {
        open(A);
        log(new Announce(1, 2, B, "x"));
        log(new Abort(seal(B), "y"));
        log(new Approve(B));
        log(new AcceptLoss(B));
        ledger = ledger.afterConfiguration(++index, Membership.ofVoters(1)).afterRecovery(new EntryId(++index, 3));
        command();
        seal(B);
        String golden = "0a0407010b0b0a0b03a17901010b0502a178c30d000b010c";

        assertEquals(golden, encoded(ledger));
        assertEquals(
                golden, encoded(ReleaseLedger.read(new Unpacker(HexFormat.of().parseHex(golden)))));
    }

    private static String encoded(ReleaseLedger saved) {
        Packer out = new Packer();
        saved.write(out);
        return HexFormat.of().formatHex(out.toByteArray());
    }
}

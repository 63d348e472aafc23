package io.muster.service.sharding.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.LogEntry;
import io.muster.service.internal.Bytes;
import io.muster.service.sharding.internal.ShardsTest.Command;
import io.muster.service.sharding.internal.ShardsTest.Notes;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShardStateTest {
    private static final ShardPart<Notes, Command, Long> PART =
            ShardPart.of("notes", Command.class, Long.class, Notes::new);
    private static final ShardId SOURCE = new ShardId("default", 0);
    private static final ShardId TARGET = new ShardId("default", 1);
    private static final LogEntry ENTRY = LogEntry.at(0);
    private static final LogEntry SECOND_TERM = new LogEntry(2, ENTRY.time());

    private final ShardState source = new ShardState(SOURCE, List.of(PART));
    private final ShardState target = new ShardState(TARGET, List.of(PART));

    private static ShardCommand run(long token, Command command) {
        return new ShardCommand.Run(PART.name(), token, PART.encode(command));
    }

    private void post(long... values) {
        for (long value : values) {
            source.apply(run(0, new Command.Forward(TARGET, value)), ENTRY);
        }
    }

    private ShardReply relayAfter(long number) {
        return target.apply(source.batch(TARGET, number, 1000), ENTRY);
    }

    private List<Long> received() {
        return target.logic(PART).all();
    }

    @Test
    void aCommandWithTheTokenOfAFormerLeaderIsRefused() {
        target.apply(new ShardCommand.Begin(1, 2, 0, false), ENTRY);
        long former = target.token();
        target.apply(new ShardCommand.Begin(2, 2, 0, false), SECOND_TERM);

        assertEquals(new ShardReply.Stale(), target.apply(run(former, new Command.Add(1)), SECOND_TERM));
        target.apply(run(target.token(), new Command.Add(2)), SECOND_TERM);
        assertEquals(List.of(2L), received());
    }

    @Test
    void aFormerLeaderCannotDrawATokenThroughItsSuccessor() {
        target.apply(new ShardCommand.Begin(2, 2, 0, false), SECOND_TERM);
        long token = target.token();

        assertEquals(new ShardReply.Stale(), target.apply(new ShardCommand.Begin(1, 2, 0, false), SECOND_TERM));
        assertEquals(token, target.token());
    }

    @Test
    void aBatchThatOverlapsAnEarlierOneDeliversOnlyItsNewLetters() {
        post(10, 20);
        relayAfter(0);
        post(30);

        assertEquals(new ShardReply.Done(3), relayAfter(0));
        assertEquals(List.of(10L, 20L, 30L), received());
    }

    @Test
    void aBatchThatOvertakesAnEarlierLetterIsNotDelivered() {
        post(10, 20);
        assertEquals(new ShardReply.Done(0), relayAfter(1));
        assertEquals(List.of(), received());
    }

    @Test
    void aSourceThatARecoveryHasRewoundNumbersItsLettersAboveThoseItHasLost() {
        post(10, 20);
        relayAfter(0);
        ShardState rewound = new ShardState(SOURCE, List.of(PART));
        LogEntry recovered = new LogEntry(1L << 50, ENTRY.time());
        rewound.apply(run(0, new Command.Forward(TARGET, 10)), ENTRY);
        rewound.apply(new ShardCommand.Upgrade(2), recovered);
        rewound.apply(run(0, new Command.Forward(TARGET, 30)), recovered);

        assertEquals(new ShardReply.Done(2), target.apply(rewound.batch(TARGET, 0, 1000), recovered));
        rewound.apply(new ShardCommand.Relayed(TARGET, 2), recovered);
        target.apply(rewound.batch(TARGET, 2, 1000), recovered);
        assertEquals(List.of(10L, 20L, 30L), received());
    }

    @Test
    void aTargetThatARecoveryHasRewoundDoesNotWaitForTheLettersItHasLost() {
        source.apply(new ShardCommand.Upgrade(2), ENTRY);
        post(10, 20, 30);
        source.apply(new ShardCommand.Relayed(TARGET, 2), ENTRY);
        assertEquals(new ShardReply.Done(3), relayAfter(0));
        assertEquals(List.of(30L), received());
    }

    @Test
    void aLetterInPiecesIsDeliveredOnceWhateverIsRepeated() {
        post(10);
        Letters.Letter letter = source.batch(TARGET, 0, 1000).letters().getFirst();
        int size = letter.body().size();
        assertEquals(new ShardReply.Stale(), target.apply(piece(letter, 2, size), ENTRY));
        for (int round = 0; round < 2; round++) {
            target.apply(piece(letter, 0, 2), ENTRY);
            target.apply(piece(letter, 0, 2), ENTRY);
            assertEquals(new ShardReply.Done(1), target.apply(piece(letter, 2, size), ENTRY));
        }
        assertEquals(List.of(10L), received());
    }

    private static ShardCommand piece(Letters.Letter letter, int from, int to) {
        Bytes body = Bytes.of(Arrays.copyOfRange(letter.body().array(), from, to));
        List<Letters.Letter> letters = List.of(new Letters.Letter(letter.part(), body));
        return new ShardCommand.RelayPiece(
                new ShardCommand.Relay(SOURCE, 1, letters, false),
                from,
                letter.body().size());
    }

    @Test
    void theSourceKeepsTheLettersAfterTheLastOneReceived() {
        post(10);
        relayAfter(0);
        post(20);
        source.apply(new ShardCommand.Relayed(TARGET, 1), ENTRY);
        assertEquals(1, source.outbox().size());

        relayAfter(0);
        assertEquals(List.of(10L, 20L), received());
    }

    @Test
    void aHeldShardTakesNoLetterUntilItIsReleased() {
        post(10);
        target.apply(new ShardCommand.Hold("backup", 10_000), ENTRY);
        assertEquals(new ShardReply.Stale(), relayAfter(0));
        assertEquals(List.of(), received());

        target.apply(new ShardCommand.Release("backup"), ENTRY);
        relayAfter(0);
        assertEquals(List.of(10L), received());
    }

    @Test
    void aRecoveryNotesTheTimeOfTheLastEntryThatItHasKept() {
        source.apply(new ShardCommand.Upgrade(3), LogEntry.at(5));
        target.apply(new ShardCommand.Upgrade(4), LogEntry.at(5));
        for (ShardState shard : List.of(source, target)) {
            shard.apply(run(0, new Command.Add(1)), LogEntry.at(7));
            shard.apply(run(0, new Command.Add(2)), LogEntry.recoveredAt(9000));
            shard.apply(run(0, new Command.Add(3)), LogEntry.recoveredAt(9001));
        }
        assertEquals(List.of(0L, LogEntry.at(7).millis()), List.of(source.rewoundTo(), target.rewoundTo()));
    }
}

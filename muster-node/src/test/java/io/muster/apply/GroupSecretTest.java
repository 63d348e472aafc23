package io.muster.apply;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandId;
import io.muster.apply.entry.Envelope;
import io.muster.apply.entry.MalformedEnvelopeException;
import io.muster.platform.KeyedRandom;
import io.muster.raft.EntryKind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests how the secret of a group decides the random values of its writes. */
class GroupSecretTest {
    private static byte[] envelope(long sequence) {
        return Envelope.command(new CommandId(7, sequence), 0, Journal.key("k" + sequence), new byte[] {'a'});
    }

    private static Journal seeded(long seed) {
        Journal journal = new Journal();
        journal.open(7);
        // A secret without marks, as the first release with secrets has logged it.
        byte[] secret = new byte[Envelope.SECRET_BYTES];
        new Random(seed).nextBytes(secret);
        byte[] logged = Envelope.withSecret(envelope(1), new Random(seed));
        System.arraycopy(secret, 0, logged, logged.length - secret.length, secret.length);
        journal.append(EntryKind.COMMAND, Envelope.stamp(logged, 5));
        return journal;
    }

    private static List<Long> lastDraws(Journal journal) {
        EntryContext context = (EntryContext) journal.contexts.getLast();
        return List.of(
                context.random().nextLong(),
                context.nextUuid().getLeastSignificantBits(),
                context.generator().nextLong());
    }

    @Test
    void theSequenceOfAKeyIsThatOfSha256() {
        assertArrayEquals(
                new long[] {
                    2304006235197001991L,
                    -2861659429380020533L,
                    -4298816837106992898L,
                    -5867668002528911837L,
                    3460825689082228166L
                },
                new KeyedRandom(new byte[] {1, 2}, 3).longs(5).toArray());
    }

    @Test
    void anEntryWithoutASecretDrawsWhatEarlierReleasesDrew() {
        Journal journal = new Journal();
        journal.open(7);
        journal.write(7, 1, "a");
        assertEquals(
                List.of(6524689360758140933L, -7841773529658286228L),
                lastDraws(journal).subList(0, 2));
    }

    @Test
    void allValuesOfTheFirstWriteDependOnTheSecret() {
        assertEquals(List.of("a"), seeded(1).reached);
        // Logs that hold a secret must keep replaying to these values.
        assertEquals(List.of(7928071771989571916L, -7169413876522464468L, 8232528237457824463L), lastDraws(seeded(1)));
        assertTrue(Collections.disjoint(lastDraws(seeded(1)), lastDraws(seeded(2))));
    }

    @Test
    void aSnapshotKeepsTheSecret() throws IOException {
        Journal first = seeded(1);
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        first.state.save(snapshot);
        Journal restored = new Journal();
        restored.state.load(new ByteArrayInputStream(snapshot.toByteArray()));
        first.write(7, 2, "b");
        restored.write(7, 2, "b");
        assertEquals(lastDraws(first), lastDraws(restored));
    }

    @Test
    void aSecondSecretReplacesTheFirstAndATruncatedOneIsRefused() {
        byte[] once = Envelope.withSecret(envelope(1), new Random(2));
        assertArrayEquals(once, Envelope.withSecret(Envelope.withSecret(envelope(1), new Random(1)), new Random(2)));
        assertThrows(
                MalformedEnvelopeException.class, () -> Envelope.check(EntryKind.COMMAND, Arrays.copyOf(once, 60)));
    }
}

package io.muster.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.raft.Payload;
import io.muster.snapshot.SnapshotDownload.Ask;
import io.muster.snapshot.SnapshotDownload.Pace;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SnapshotDownloadTest {
    private static final long SECOND = 1_000_000_000L;
    /** Chunks of ten bytes, three in flight, and one per millisecond. */
    private static final Pace PACE = new Pace(10, 3, 10_000, SECOND);

    private static final long STEP = SECOND / 1000;

    private final byte[] all = Snapshots.content(1, 95);
    private final SnapshotContent content = new SnapshotContent(all.length, 77);
    private final ByteArrayOutputStream got = new ByteArrayOutputStream();
    private long now = Long.MAX_VALUE - SECOND;
    private SnapshotDownload download = new SnapshotDownload(PACE, 0, null, now);

    private List<Ask> asks() {
        List<Ask> asks = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            now += STEP;
            Ask ask = download.ask(now);
            if (ask != null) {
                asks.add(ask);
            }
        }
        return asks;
    }

    private Payload piece(long offset, int bytes) {
        return Payload.wrap(Arrays.copyOfRange(all, (int) offset, (int) Math.min(all.length, offset + bytes)));
    }

    private void answer(Ask ask) {
        assertTrue(download.received(content, ask.offset(), piece(ask.offset(), ask.bytes()), now));
    }

    private void takeAll() {
        for (Payload next = download.take(); next != null; next = download.take()) {
            got.writeBytes(next.toArray());
        }
    }

    @Test
    void chunksAreRequestedInParallelOnceTheFirstResponseGivesTheSnapshotSize() {
        assertEquals(List.of(new Ask(0, 10)), asks());
        assertNull(download.content());
        answer(new Ask(0, 10));
        assertEquals(content, download.content());
        assertEquals(List.of(new Ask(10, 10), new Ask(20, 10)), asks(), "the first piece was not taken yet");
        takeAll();
        assertEquals(List.of(new Ask(30, 10)), asks());
    }

    @Test
    void aDownloadDeliversTheWholeSnapshotAndThenStopsRequestingChunks() {
        while (!download.whole()) {
            asks().forEach(this::answer);
            takeAll();
        }
        assertArrayEquals(all, got.toByteArray());
        assertEquals(List.of(), asks());
        now += 10 * SECOND;
        assertEquals(List.of(), asks(), "it is over");
    }

    @Test
    void theLastChunkRequestAsksOnlyForTheRemainingBytes() {
        download = new SnapshotDownload(PACE, 80, content, now);
        assertEquals(List.of(new Ask(80, 10), new Ask(90, 5)), asks());
    }

    @Test
    void requestsRespectTheRateLimit() {
        Pace pace = new Pace(1000, 1000, 1_000_000, SECOND);
        SnapshotDownload fast = new SnapshotDownload(pace, 0, new SnapshotContent(1L << 40, 1), now);
        long asked = 0;
        for (int i = 0; i < 1000; i++) {
            now += 100_000; // ten times as often as needed
            for (Ask ask = fast.ask(now); ask != null; ask = fast.ask(now)) {
                asked += ask.bytes();
            }
            assertTrue(fast.askAt() - now > 0, "says when it goes on");
        }
        assertTrue(Math.abs(asked - 100_000) <= 2000, asked + " bytes in a tenth of a second");
        now += SECOND / 2;
        int burst = 0;
        while (fast.ask(now) != null) {
            burst++;
        }
        assertTrue(burst <= 2, "a pause is not made up for: " + burst);
    }

    @Test
    void missingChunksAreRequestedAgainAfterATimeout() {
        answer(asks().getFirst());
        takeAll();
        assertEquals(3, asks().size());
        answer(new Ask(20, 10));
        assertEquals(List.of(), asks(), "what is missing may still come");
        now = download.askAt();
        assertEquals(new Ask(10, 10), download.ask(now));
        assertEquals(List.of(new Ask(30, 10)), asks(), "and not what has arrived");
        assertTrue(download.silence(now) >= SECOND);
        answer(new Ask(10, 10));
        takeAll();
        assertArrayEquals(Arrays.copyOf(all, 30), got.toByteArray());
        assertEquals(0, download.silence(now));
    }

    @Test
    void unansweredChunkRequestsAreResentImmediatelyAfterAReconnect() {
        answer(asks().getFirst());
        takeAll();
        List<Ask> lost = asks();
        assertEquals(List.of(), asks());
        download.again(now);
        assertEquals(lost, asks());
    }

    @Test
    void aDownloadResumesAtTheGivenOffset() {
        download = new SnapshotDownload(PACE, 37, content, now);
        assertEquals(List.of(new Ask(37, 10), new Ask(47, 10), new Ask(57, 10)), asks());
        download = new SnapshotDownload(PACE, all.length, content, now);
        assertTrue(download.whole());
        assertEquals(List.of(), asks());
    }

    @Test
    void anEmptySnapshotIsCompleteAfterTheFirstResponse() {
        asks();
        assertTrue(download.received(new SnapshotContent(0, 0), 0, Payload.EMPTY, now));
        assertNull(download.take());
        assertTrue(download.whole());
    }

    @Test
    void chunksOfAnotherSnapshotAreRejected() {
        asks();
        answer(new Ask(0, 10));
        assertFalse(download.received(new SnapshotContent(96, 77), 10, piece(10, 10), now));
        assertFalse(download.received(new SnapshotContent(95, 78), 10, piece(10, 10), now));
        takeAll();
        assertArrayEquals(Arrays.copyOf(all, 10), got.toByteArray());
        download = new SnapshotDownload(PACE, 37, null, now);
        assertFalse(download.received(new SnapshotContent(36, 1), 37, Payload.EMPTY, now), "shorter than what is here");
    }

    @Test
    void unrequestedChunksAreIgnored() {
        asks();
        answer(new Ask(0, 10));
        List<Payload> wrong = List.of(Payload.EMPTY, piece(10, 9), piece(10, 11));
        for (Payload piece : wrong) {
            assertTrue(download.received(content, 10, piece, now));
        }
        for (long offset : List.of(-10L, 1L, 11L, 30L, 90L, 95L, 100L, Long.MAX_VALUE, Long.MIN_VALUE)) {
            assertTrue(download.received(content, offset, piece(10, 10), now));
        }
        takeAll();
        assertArrayEquals(Arrays.copyOf(all, 10), got.toByteArray());
        now += SECOND;
        assertNotNull(download.ask(now), "nor does it count as a sign of life");
    }

    @Test
    void everyFlowControlSettingOfADownloadRejectsZero() {
        assertThrows(IllegalArgumentException.class, () -> new Pace(0, 1, 1, 1));
        assertThrows(IllegalArgumentException.class, () -> new Pace(1, 0, 1, 1));
        assertThrows(IllegalArgumentException.class, () -> new Pace(1, 1, 0, 1));
        assertThrows(IllegalArgumentException.class, () -> new Pace(1, 1, 1, 0));
    }

    /** The network loses, duplicates, delays and reorders requests and responses. */
    @Test
    void aDownloadCompletesWhateverTheOrderOfItsChunks() {
        for (int seed = 0; seed < 500; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int from = random.nextBoolean() ? 0 : random.nextInt(all.length);
            download = new SnapshotDownload(PACE, from, from == 0 ? null : content, now);
            got.reset();
            List<Ask> onTheWay = new ArrayList<>();
            for (int turn = 0; !download.whole(); turn++) {
                assertTrue(turn < 20_000, "seed " + seed + " does not end");
                now += random.nextLong(2 * STEP);
                Ask ask = download.ask(now);
                for (int copies = random.nextInt(3); ask != null && copies > 0; copies--) {
                    onTheWay.add(ask);
                }
                if (!onTheWay.isEmpty() && random.nextBoolean()) {
                    answer(onTheWay.remove(random.nextInt(onTheWay.size())));
                }
                if (random.nextInt(50) == 0) {
                    onTheWay.clear();
                    download.again(now);
                }
                if (random.nextBoolean()) {
                    takeAll();
                }
            }
            assertArrayEquals(Arrays.copyOfRange(all, from, all.length), got.toByteArray(), "seed " + seed);
        }
    }
}

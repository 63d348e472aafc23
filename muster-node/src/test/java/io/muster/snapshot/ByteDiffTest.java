package io.muster.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ByteDiffTest {
    /** Checks that the differences yield the target, and returns their size. */
    private static int roundTrip(byte[] source, byte[] target) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new ByteDiff(source)
                .encode(Arrays.copyOf(target, target.length + 50), target.length, new DataOutputStream(out));
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(out.toByteArray()));
        assertArrayEquals(target, ByteDiff.decode(source, target.length, in));
        return out.size();
    }

    @Test
    void movedRepeatedAndNewRangesAreRestored() throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 500; round++) {
            byte[] source = new byte[random.nextInt(round % 2 == 0 ? 70 : 3_000)];
            int rarity = random.nextInt(1, 80);
            for (int i = 0; i < source.length; i++) {
                source[i] = (byte) (random.nextInt(rarity) == 0 ? random.nextInt() : 0);
            }
            ByteArrayOutputStream target = new ByteArrayOutputStream();
            for (int part = random.nextInt(6); part > 0; part--) {
                int from = random.nextInt(source.length + 1);
                target.write(source, from, random.nextInt(source.length - from + 1));
                target.write(Snapshots.content(round, random.nextInt(3) * random.nextInt(30)));
            }
            roundTrip(source, target.toByteArray());
            roundTrip(source, source);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 90, 1_000})
    void anInsertionAmongSimilarRecordsCostsLittle(int padding) throws IOException {
        String records = IntStream.range(0, 3_000)
                .mapToObj(i -> "account-" + i + ":" + "x".repeat(padding))
                .collect(Collectors.joining());
        int bytes = roundTrip(
                records.getBytes(UTF_8), records.replace("-70:", "-70:changed").getBytes(UTF_8));
        assertTrue(bytes < 200, () -> bytes + " bytes");
    }
}

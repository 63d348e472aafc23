package io.muster.testing.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.log.AtomicFiles;
import io.muster.log.LogDevice;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AtomicFilesTest {
    private static final int RUNS = 5_000;

    private static void replace(SimDisk disk, String name, long version) {
        AtomicFiles.replace(disk, name, ByteBuffer.allocate(Long.BYTES).putLong(0, version));
    }

    private static long read(SimDisk disk, String name) {
        ByteBuffer content = ByteBuffer.allocate(Long.BYTES);
        try (LogDevice.File file = disk.open(name)) {
            file.read(0, content);
        }
        return content.getLong(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"small", "kept/small"})
    void powerLossesLeaveTheLastDurableContentOrALaterOne(String name) {
        for (int seed = 0; seed < RUNS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            SimDisk disk = new SimDisk(random.split(), new Counts(), place -> {});
            replace(disk, name, 1);
            long durable = 1;
            for (long version = 2; version <= 4; version++) {
                disk.crashAfter(random.nextInt(9));
                boolean returned = tryReplace(disk, name, version);
                disk.stop(SimDisk.Loss.RANDOM);
                long found = read(disk, name);
                assertTrue(found == version || (!returned && found == durable), "seed " + seed + " has " + found);
                durable = found;
            }
        }
    }

    private static boolean tryReplace(SimDisk disk, String name, long version) {
        try {
            replace(disk, name, version);
            return true;
        } catch (SimCrash expected) {
            return false;
        }
    }
}

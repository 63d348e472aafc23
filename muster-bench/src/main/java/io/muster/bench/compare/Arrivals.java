package io.muster.bench.compare;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import org.HdrHistogram.Histogram;

/**
 * The result of an open loop.
 *
 * @param writes the writes that succeeded, including those of the warm-up
 * @param failures the calls that failed
 * @param abandoned whether the loop ended early, because too many calls were open
 * @param latencies the latencies after the warm-up, in nanoseconds
 */
record Arrivals(long writes, long failures, boolean abandoned, Histogram latencies) {
    boolean isOverloaded() {
        return abandoned || failures > 0;
    }

    double millisAt(double percentile) {
        return latencies.getValueAtPercentile(percentile) / 1e6;
    }

    Arrivals plus(Arrivals other) {
        Histogram both = new Histogram(3);
        both.add(latencies);
        both.add(other.latencies);
        return new Arrivals(writes + other.writes, failures + other.failures, abandoned || other.abandoned, both);
    }

    String format() {
        ByteBuffer bytes = ByteBuffer.allocate(latencies.getNeededByteBufferCapacity());
        int size = latencies.encodeIntoByteBuffer(bytes);
        return writes + " " + failures + " " + abandoned + " "
                + Base64.getEncoder().encodeToString(Arrays.copyOf(bytes.array(), size));
    }

    static Arrivals parse(String text) {
        String[] parts = text.split(" ", -1);
        return new Arrivals(
                Long.parseLong(parts[0]),
                Long.parseLong(parts[1]),
                Boolean.parseBoolean(parts[2]),
                Histogram.decodeFromByteBuffer(
                        ByteBuffer.wrap(Base64.getDecoder().decode(parts[3])), 0));
    }
}

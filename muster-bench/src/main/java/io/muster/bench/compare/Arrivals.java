package io.muster.bench.compare;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/**
 * The result of an open loop.
 *
 * @param writes the writes that succeeded, including those of the warm-up
 * @param failures the calls that failed or did not end
 * @param abandoned whether the loop ended early or left out calls
 * @param latencies the latencies after the warm-up, in nanoseconds
 * @param seconds the requests that were due in each second after the warm-up
 */
record Arrivals(long writes, long failures, boolean abandoned, Histogram latencies, List<Second> seconds) {
    static final int SLOW_MILLIS = 50;

    /** The requests of a second, and how many of them were slow, failed or were left out. */
    record Second(int requests, int slow) {
        Second plus(Second other) {
            return new Second(requests + other.requests, slow + other.slow);
        }
    }

    /** Returns the numbers of the seconds whose p99 exceeds {@link #SLOW_MILLIS}. */
    List<Integer> slowSeconds() {
        return IntStream.range(0, seconds.size())
                .filter(i -> 100L * seconds.get(i).slow > seconds.get(i).requests)
                .boxed()
                .toList();
    }

    boolean isOverloaded() {
        return abandoned || failures > 0;
    }

    double millisAt(double percentile) {
        return latencies.getValueAtPercentile(percentile) / 1e6;
    }

    /** Adds what another node has seen in the same seconds. */
    Arrivals plus(Arrivals other) {
        List<Second> merged = IntStream.range(0, seconds.size())
                .mapToObj(i -> seconds.get(i).plus(other.seconds.get(i)))
                .toList();
        Histogram both = new Histogram(3);
        both.add(latencies);
        both.add(other.latencies);
        return new Arrivals(
                writes + other.writes, failures + other.failures, abandoned || other.abandoned, both, merged);
    }

    String format() {
        ByteBuffer bytes = ByteBuffer.allocate(latencies.getNeededByteBufferCapacity());
        int size = latencies.encodeIntoByteBuffer(bytes);
        return writes + " " + failures + " " + abandoned + " "
                + Base64.getEncoder().encodeToString(Arrays.copyOf(bytes.array(), size))
                + seconds.stream()
                        .map(each -> " " + each.requests + " " + each.slow)
                        .collect(Collectors.joining());
    }

    static Arrivals parse(String text) {
        String[] parts = text.split(" ", -1);
        return new Arrivals(
                Long.parseLong(parts[0]),
                Long.parseLong(parts[1]),
                Boolean.parseBoolean(parts[2]),
                Histogram.decodeFromByteBuffer(
                        ByteBuffer.wrap(Base64.getDecoder().decode(parts[3])), 0),
                IntStream.iterate(4, i -> i < parts.length, i -> i + 2)
                        .mapToObj(i -> new Second(Integer.parseInt(parts[i]), Integer.parseInt(parts[i + 1])))
                        .toList());
    }
}

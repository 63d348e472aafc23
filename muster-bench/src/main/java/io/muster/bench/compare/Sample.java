package io.muster.bench.compare;

import java.util.Locale;
import org.HdrHistogram.Histogram;

/**
 * The result of one scenario in one round.
 *
 * @param calls all calls that succeeded, including those of the warm-up
 * @param perSecond the calls per second in the measured period
 * @param p50 the median latency in microseconds; 0 in a closed loop
 * @param p99 the 99th percentile in microseconds; 0 in a closed loop
 */
record Sample(long calls, double perSecond, double p50, double p99) {
    static Sample of(long calls, long measured, long nanos) {
        return new Sample(calls, measured * 1e9 / nanos, 0, 0);
    }

    Sample with(Histogram nanos) {
        return new Sample(calls, perSecond, nanos.getValueAtPercentile(50) / 1e3, nanos.getValueAtPercentile(99) / 1e3);
    }

    String format() {
        return String.format(Locale.ROOT, "%d,%.0f,%.0f,%.0f", calls, perSecond, p50, p99);
    }

    static Sample parse(String text) {
        String[] parts = text.split(",", -1);
        return new Sample(
                Long.parseLong(parts[0]),
                Double.parseDouble(parts[1]),
                Double.parseDouble(parts[2]),
                Double.parseDouble(parts[3]));
    }
}

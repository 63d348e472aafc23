package io.muster.testing.process;

import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The summary of a run that passed all its checks.
 *
 * @param name the name of the run
 * @param time duration of the load
 * @param outcomes number of responses by verdict
 * @param faults how often each kind of fault happened
 * @param skipped how often each kind of fault, or a check, was skipped, with the reason
 * @param longestGap longest time without an acknowledged write
 */
public record Report(
        String name,
        Duration time,
        Map<Verdict, Long> outcomes,
        Map<String, Integer> faults,
        Map<String, Integer> skipped,
        Duration longestGap) {
    /**
     * Returns a one-line summary of the test run: its duration, the responses by outcome, the injected faults and the
     * longest write outage.
     */
    @Override
    public String toString() {
        long ok = outcomes.getOrDefault(Verdict.OK, 0L);
        return "run '" + name + "', " + time.toSeconds() + " s: " + ok + " ok, "
                + outcomes.getOrDefault(Verdict.DECLINED, 0L) + " declined, "
                + outcomes.getOrDefault(Verdict.DEFINITE, 0L) + " definite failures, "
                + outcomes.getOrDefault(Verdict.UNKNOWN, 0L) + " unknown; faults: " + counted(faults)
                + (skipped.isEmpty() ? "" : "; skipped: " + counted(skipped))
                + "; longest gap without an acknowledged write " + longestGap.toMillis() + " ms";
    }

    private static String counted(Map<String, Integer> kinds) {
        return kinds.entrySet().stream()
                .map(each -> each.getKey() + " " + each.getValue())
                .collect(Collectors.joining(", "));
    }
}

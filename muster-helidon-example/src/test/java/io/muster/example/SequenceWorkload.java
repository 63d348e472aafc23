package io.muster.example;

import io.muster.testing.process.Answer;
import io.muster.testing.process.Caller;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.ProcessCluster;
import io.muster.testing.process.Scene;
import io.muster.testing.process.Verdict;
import io.muster.testing.process.Workload;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A workload in which each caller writes increasing numbers to its own keys. The final check needs no history, so it
 * works for any number of writes.
 */
final class SequenceWorkload implements Workload {
    private static final int KEYS_PER_CALLER = 100;

    /** What a key may hold: the last acknowledged number, or one that was tried after it. */
    private record Range(long acknowledged, long tried) {}

    private final Map<String, Range> ranges = new ConcurrentHashMap<>();

    @Override
    public String name() {
        return "sequences";
    }

    @Override
    public void step(Caller caller) {
        String key = "/kv/d" + caller.number() + "-" + caller.random().nextInt(KEYS_PER_CALLER);
        Range range = ranges.getOrDefault(key, new Range(0, 0));
        long number = range.tried + 1;
        Answer answer = caller.write(node -> node.put(key, Long.toString(number)));
        boolean refused = answer.verdict() == Verdict.DEFINITE;
        ranges.put(key, new Range(answer.ok() ? number : range.acknowledged, refused ? range.tried : number));
    }

    @Override
    public void check(ProcessCluster cluster) {
        Scene.demand(!ranges.isEmpty(), "nothing was written");
        for (NodeProcess node : cluster.nodes()) {
            ranges.forEach((key, range) -> {
                Answer answer = node.http().get(key);
                Scene.demand(answer.ok() || answer.code() == 404, node.id() + " did not return " + key + ": " + answer);
                long found = answer.code() == 404 ? 0 : Long.parseLong(answer.field("value"));
                Scene.demand(
                        range.acknowledged <= found && found <= range.tried,
                        key + " should hold " + range + ", says " + node.id() + ": " + answer);
            });
        }
    }
}

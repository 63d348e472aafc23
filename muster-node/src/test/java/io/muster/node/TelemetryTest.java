package io.muster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandId;
import io.muster.WriteOptions;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.WithCluster;
import io.muster.spi.RunningNode;
import io.muster.spi.Telemetry;
import io.muster.spi.Tracer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class TelemetryTest extends WithCluster {
    private final Queue<String> spans = new ConcurrentLinkedQueue<>();
    private final Set<String> traces = ConcurrentHashMap.newKeySet();

    private static long planted() {
        throw new IllegalStateException("planted");
    }

    private void export(Cluster.Member member) {
        Tracer tracer = (trace, name, attributes) -> error -> {
            traces.add(trace);
            spans.add(trace + " " + name + " " + attributes.get("muster.node"));
        };
        member.node().telemetry().export(tracer, (name, micros) -> {});
    }

    @Test
    void oneTraceFollowsAWriteFromItsCallerToTheLeaderAndEveryReplica() {
        cluster = Cluster.of(directory, 3).with("muster.log.fsync", "group");
        cluster.startFirst(3);
        cluster.awaitVoters(3);
        cluster.running().forEach(this::export);
        Cluster.Member leader;
        Cluster.Member caller;
        CommandId id;
        long term;
        // On a busy machine an election can overlap the write, which then has another leader.
        do {
            leader = cluster.leader();
            term = leader.leadingTerm();
            caller = cluster.others(leader).getFirst();
            id = caller.node().group(Cluster.GROUP).newCommand();
            caller.write("a", WriteOptions.of(Cluster.TIMEOUT).withCommandId(id));
        } while (term == 0 || caller.status().term() != term);
        String trace = "write/" + id + " ";
        Supplier<List<String>> ofTrace = () -> spans.stream()
                .filter(span -> span.startsWith(trace))
                .map(span -> span.substring(trace.length()))
                .sorted()
                .toList();
        Await.until("five spans", () -> ofTrace.get().size() >= 5);
        assertEquals(
                List.of(
                        "muster.apply n1",
                        "muster.apply n2",
                        "muster.apply n3",
                        "muster.commit " + leader.id(),
                        "muster.write " + caller.id()),
                ofTrace.get());
        Map<String, Long> metrics = leader.node().metrics();
        for (String kind : List.of("commit", "fsync", "apply")) {
            String name = "muster_" + kind + "_latency_microseconds";
            assertTrue(metrics.get(name + "_count") > 0 && metrics.get(name + "_sum") > 0, name);
            assertEquals(metrics.get(name + "_count"), metrics.get(name + "_bucket{le=\"+Inf\"}"));
        }
    }

    /** Records the parent of each span. The span of a call is named after the tracer's node. */
    private record ContextTracer(String node, Queue<String> spans) implements Tracer {
        @Override
        public Span start(String trace, String name, Map<String, String> attributes) {
            return start(null, trace, name, attributes);
        }

        @Override
        public Span start(@Nullable String parent, String trace, String name, Map<String, String> attributes) {
            return error -> spans.add(name + " below " + parent);
        }

        @Override
        public Span startInContext(String trace, String name, Map<String, String> attributes) {
            return new Span() {
                @Override
                public void end(@Nullable String error) {
                    spans.add(name + " on " + node);
                }

                @Override
                public String traceParent() {
                    return node;
                }
            };
        }
    }

    @Test
    void theSpansOfEveryNodeAreBelowThatOfTheCaller() {
        cluster = Cluster.of(directory, 3).with("muster.log.fsync", "group");
        cluster.startFirst(3);
        cluster.awaitVoters(3);
        // A caller announces its span only to the members that it is connected with.
        cluster.awaitContact();
        cluster.running()
                .forEach(member ->
                        member.node().telemetry().export(new ContextTracer(member.id(), spans), (name, micros) -> {}));
        for (Cluster.Member caller : cluster.running()) {
            caller.write("a");
            String below = " below " + caller.id();
            Await.until(
                    "the spans of the write on " + caller.id(),
                    () -> Collections.frequency(spans, "muster.apply" + below) >= 3
                            && spans.contains("muster.commit" + below)
                            && spans.contains("muster.write on " + caller.id()));
        }
    }

    @Test
    void onlySampledWritesAreTracedAndLogReplayIsNotTraced() {
        cluster = Cluster.of(directory, 1).with("muster.tracing.sample-every", "5");
        Cluster.Member first = cluster.start(0);
        export(first);
        first.journal().gate.countDown();
        // The replay will wait at "block" until the tracer is connected.
        IntStream.range(0, 20).forEach(i -> first.write(i == 0 ? "block" : "line " + i));
        Await.until("all spans", () -> spans.size() >= 12);
        assertEquals(4, traces.size());
        cluster.stop(0);
        spans.clear();

        Cluster.Member second = cluster.start(0);
        export(second);
        second.journal().gate.countDown();
        assertEquals(20, second.read().size());
        assertEquals(List.of(), List.copyOf(spans));
    }

    @Test
    void customMetricsAreValidatedAndAFailingExporterDoesNotAffectTheNode() throws Exception {
        cluster = Cluster.started(directory, 1);
        RunningNode node = cluster.get(0).node();
        Telemetry telemetry = node.telemetry();
        telemetry.counter("jobs_total{kind=\"a\"}").add(2);
        telemetry.counter("jobs_total{kind=\"a\"}").increment();
        AutoCloseable gauge = telemetry.gauge("jobs_waiting", () -> planted());
        assertEquals(3, node.metrics().get("jobs_total{kind=\"a\"}"));
        assertEquals(-1, node.metrics().get("jobs_waiting"));
        gauge.close();
        assertFalse(node.metrics().containsKey("jobs_waiting"));
        for (String name : List.of("jobs", "a b_total", "jobs_total{kind=a}", "jobs_total{kind=\"\n\"}")) {
            assertThrows(IllegalArgumentException.class, () -> telemetry.counter(name), name);
        }
        telemetry.export((trace, name, attributes) -> error -> planted(), (name, micros) -> planted());
        assertEquals(1, cluster.get(0).write("a"));
        assertEquals(2, cluster.get(0).write("b"));
    }
}

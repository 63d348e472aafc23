package io.muster.example;

import io.muster.testing.process.Answer;
import io.muster.testing.process.Caller;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.ProcessCluster;
import io.muster.testing.process.Scene;
import io.muster.testing.process.Workload;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/** Clients that write through one node and read at another, in a session: each sees its own writes, and never less. */
final class SessionWorkload implements Workload {
    /** What one client has; no other one writes to its counter. */
    private static final class Client {
        private final AtomicReference<String> session = new AtomicReference<>("");
        private long written;
    }

    private final Map<Integer, Client> clients = new ConcurrentHashMap<>();

    @Override
    public String name() {
        return "session";
    }

    @Override
    public void step(Caller caller) {
        Client client = clients.computeIfAbsent(caller.number(), number -> new Client());
        String path = "/counters/session-" + caller.number();
        String key = "session-" + caller.number() + "-" + ++client.written;
        Answer added = caller.insist(
                node -> node.in(client.session).post(path + "/add?delta=1", "text/plain", "", RequestKeys.of(key)));
        Scene.demand(added.field("value").equals(Long.toString(client.written)), key + " was answered with " + added);
        Answer seen = caller.readElsewhere(node -> node.in(client.session).get(path + "?consistency=session"));
        Scene.demand(
                !seen.ok() || seen.field("value").equals(Long.toString(client.written)),
                "after " + key + " another node says " + seen);
    }

    @Override
    public void check(ProcessCluster cluster) {
        Scene.demand(!clients.isEmpty(), "nobody had a session");
        for (NodeProcess node : cluster.nodes()) {
            clients.forEach((number, client) -> {
                Answer answer = node.http().get("/counters/session-" + number);
                Scene.demand(
                        answer.field("value").equals(Long.toString(client.written)),
                        "counter of client " + number + " should be " + client.written + ", says " + node.id() + ": "
                                + answer);
            });
        }
    }
}

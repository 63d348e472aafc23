package io.muster.testing.script;

import io.muster.raft.Message;
import io.muster.raft.Status;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Implements the commands that assert or print state. An expectation that holds prints nothing. */
final class Expectations {
    private final ScriptWorld world;

    Expectations(ScriptWorld world) {
        this.world = world;
    }

    private static Map<String, String> facts(ScriptNode node) {
        Status status = node.status();
        Map<String, String> facts = new TreeMap<>();
        facts.put("running", String.valueOf(node.running()));
        facts.put("role", status.role().name().toLowerCase(Locale.ROOT));
        facts.put("term", String.valueOf(status.term()));
        facts.put("leader", ScriptFormat.node(status.leader()));
        facts.put("vote", ScriptFormat.node(node.disk().issued().state().votedFor()));
        facts.put("commit", String.valueOf(status.commit()));
        facts.put("applied", String.valueOf(status.applied()));
        facts.put("durable", String.valueOf(status.durable()));
        facts.put("last", String.valueOf(status.last()));
        facts.put("snapshot", String.valueOf(status.snapshot()));
        facts.put("base", String.valueOf(node.disk().issued().base().index()));
        facts.put("voters", names(status.membership().electorate().voters().keys()));
        facts.put("joint", String.valueOf(status.membership().electorate().joint()));
        facts.put("waiting", String.valueOf(node.disk().waiting().size()));
        String reason = node.halted();
        facts.put("halted", reason == null ? "no" : reason.substring(0, reason.indexOf(' ')));
        for (Status.PeerStatus peer : status.peers()) {
            facts.put("match-" + ScriptFormat.node(peer.peer()), String.valueOf(peer.match()));
            facts.put("next-" + ScriptFormat.node(peer.peer()), String.valueOf(peer.next()));
        }
        return facts;
    }

    private static String names(List<Long> keys) {
        return keys.stream().map(ScriptFormat::node).collect(Collectors.joining(","));
    }

    void node(ScriptNode node, Map<String, String> wanted) {
        if (wanted.isEmpty()) {
            throw new CommandException("expect needs at least one key=value");
        }
        Map<String, String> facts = facts(node);
        wanted.forEach((key, value) -> {
            String found = facts.get(key);
            if (found == null) {
                throw new CommandException(node.name() + " has no '" + key + "' now; it has " + facts.keySet());
            }
            if (!found.equals(value)) {
                throw new CommandException(
                        "expected " + node.name() + " " + key + "=" + value + ", but it is " + found);
            }
        });
        if (wanted.containsKey("halted")) {
            world.expected(node);
        }
    }

    void wire(long count, List<Message> found) {
        if (found.size() != count) {
            throw new CommandException("expected " + count + " messages in flight, but there are "
                    + found.stream().map(world::underway).toList());
        }
    }

    void call(String name, String outcome) {
        String found = world.calls().outcome(name);
        if (!found.equals(outcome)) {
            throw new CommandException("expected " + name + " to be " + outcome + ", but it is " + found);
        }
    }

    void status(ScriptNode node) {
        Status now = node.status();
        StringBuilder text = new StringBuilder(node.name());
        text.append(node.running() ? "" : " (stopped)");
        text.append(' ').append(now.role().name().toLowerCase(Locale.ROOT));
        text.append(" term=").append(now.term());
        text.append(" leader=").append(ScriptFormat.node(now.leader()));
        text.append(" commit=").append(now.commit());
        text.append(" applied=").append(now.applied());
        text.append(" durable=").append(now.durable());
        text.append(" last=").append(now.last());
        for (Status.PeerStatus peer : now.peers()) {
            text.append(' ').append(ScriptFormat.node(peer.peer()));
            text.append(":match=").append(peer.match());
            text.append(",next=").append(peer.next());
        }
        world.highlight(text.toString());
    }

    void log(ScriptNode node) {
        int durable = node.disk().durable().entries().size();
        world.highlight(
                node.name() + " " + ScriptFormat.entries(node.disk().issued().entries())
                        + (node.disk().waiting().isEmpty()
                                ? ""
                                : ", on disk " + durable + " entries, "
                                        + node.disk().waiting().size() + " writes wait")
                        + ", " + ScriptFormat.state(node.disk().issued().state()));
    }
}

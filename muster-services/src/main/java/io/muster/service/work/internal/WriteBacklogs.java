package io.muster.service.work.internal;

import io.muster.Consistency;
import io.muster.MusterNode;
import io.muster.question.Asked;
import io.muster.question.Body;
import io.muster.question.Question;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.PendingStarts;
import io.muster.service.internal.StartReceiver;
import io.muster.service.internal.Waits;
import io.muster.service.internal.backlog.BacklogHandler;
import io.muster.service.internal.stalls.Stalls;
import io.muster.service.workflow.internal.RequestedStart;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** The starts that writes have requested and that have not reached their shards, for all groups. Thread-safe. */
final class WriteBacklogs implements PendingStarts {
    private static final String TOPIC = "muster.backlog.";

    private final MusterNode node;
    private final Stalls stalls;
    private final Map<String, BacklogHandler> sources = new ConcurrentSkipListMap<>();
    private final List<Runnable> onStop = new CopyOnWriteArrayList<>();

    WriteBacklogs(MusterNode node, Stalls stalls) {
        this.node = node;
        this.stalls = stalls;
    }

    /** Adds a group. A member also starts its relay. */
    void add(String group, BacklogHandler source, StartReceiver receiver) {
        if (!node.config().client()) {
            onStop.add(source.relayStarts(node, node.group(group), receiver, stalls));
            holdsStart(group).serveAsync(node.requests(), execution -> {
                String[] wanted = execution.split("/", 2);
                byte[] prefix = RequestedStart.prefix(wanted[1]);
                return node.group(group)
                        .readAsync(Consistency.LINEARIZABLE, Driver.IDLE, () -> source.holdsStart(wanted[0], prefix));
            });
        }
        sources.put(group, source);
    }

    private static Question<String, Boolean> holdsStart(String group) {
        // The name of a group may be too long for a topic of requests.
        String topic = TOPIC + Long.toHexString(Bytes.hash64(group.getBytes(StandardCharsets.UTF_8)));
        return new Question<>(topic, Body.TEXT, Body.FLAG);
    }

    @Override
    public Optional<String> find(String type, String key) {
        return sources.keySet().stream()
                .filter(group ->
                        Objects.requireNonNull(sources.get(group)).startsAnyWork() && mayHold(group, type + "/" + key))
                .findFirst();
    }

    /** Asks the leader, because this node's replica may lag or be absent. Without an answer, the result is true. */
    private boolean mayHold(String group, String execution) {
        String leader = node.isLeader(group) ? node.id() : node.glance(group).leaderId();
        if (leader == null) {
            return true;
        }
        Asked<Boolean> asked = holdsStart(group).ask(node.requests(), leader, execution, Driver.IDLE);
        return Waits.reply(node.host(), asked, Driver.IDLE).answer().orElse(true);
    }

    @Override
    public boolean mayReplace(String type, String key) {
        return sources.values().stream().anyMatch(BacklogHandler::startsAnyWork);
    }

    @Override
    public String describe(String group, Duration waited) {
        return "may still be in the backlog of group " + group + " after " + waited + ": see the list of problems";
    }

    void stop() {
        onStop.forEach(Runnable::run);
    }
}

package io.muster.service.topic.internal;

import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.internal.NodeInternals;
import io.muster.service.topic.internal.TransientHub.Batch;
import io.muster.service.topic.internal.TransientHub.Message;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * Sends transient messages to one member. One request is open at a time, which keeps their order. Messages that the
 * member does not take are dropped and counted, so it delays neither the publisher nor other members. Thread-safe.
 */
final class PeerQueue {
    private static final int BYTES_MAX = 16 << 20;
    private static final int REQUEST_BYTES = 512 << 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final MusterNode node;
    private final String peer;
    private final LongAdder dropped;
    private final ArrayDeque<Message> waiting = new ArrayDeque<>();
    private long bytes;
    private boolean sending;

    PeerQueue(MusterNode node, String peer) {
        this.node = node;
        this.peer = peer;
        this.dropped = node.telemetry().counter("muster_topic_messages_dropped_total");
    }

    synchronized void add(Message message) {
        waiting.add(message);
        bytes += message.size();
        while (bytes > NodeInternals.of(node).heap().buffer(BYTES_MAX)) {
            bytes -= waiting.remove().size();
            dropped.increment();
        }
        if (!sending) {
            node.host().system().execute("muster-topic-sender", this::send);
            sending = true;
        }
    }

    private synchronized List<Message> next() {
        List<Message> batch = new ArrayList<>();
        for (long before = bytes;
                !waiting.isEmpty() && before - bytes < REQUEST_BYTES;
                bytes -= batch.getLast().size()) {
            batch.add(waiting.remove());
        }
        sending = !batch.isEmpty();
        return batch;
    }

    private void send() {
        for (List<Message> batch = next(); !batch.isEmpty(); batch = next()) {
            try {
                TransientHub.DELIVER
                        .ask(node.requests(), peer, new Batch(batch, node.id()), TIMEOUT)
                        .await(node.host(), TIMEOUT.multipliedBy(2))
                        .orThrow();
            } catch (InterruptedException | MusterException _) {
                dropped.add(batch.size());
            }
        }
    }
}

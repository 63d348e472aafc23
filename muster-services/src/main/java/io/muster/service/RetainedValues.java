package io.muster.service;

import io.muster.Consistency;
import io.muster.Group;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.ServiceException;
import io.muster.apply.handler.ForwardingHandler;
import io.muster.inspect.Erasure;
import io.muster.inspect.History;
import io.muster.internal.NodeInternals;
import io.muster.service.internal.ServiceState;
import io.muster.service.internal.Waits;
import io.muster.service.internal.backlog.BacklogHandler;
import io.muster.service.topic.TopicStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Names the tables of the services that may hold a copy of a deleted value. An erasure leaves them, because work or
 * its retries depend on them. A table that is not listed here is named too.
 */
record RetainedValues(Services services) {
    /** Tables of what the application has stored and not deleted, and tables of only names, numbers and hashes. */
    private static final Pattern SAFE = Pattern.compile("restrictions|collections|entries|expiry|redelivery"
            + "|leases|claims|revoked|rate-(windows|idle)"
            + "|skipped|from-end|schedules|controls|abandoned|(old-)?deletions"
            + "|topics|checkpoints|sources|offsets|shard\\.(sent|received|holds|attempts|secret)"
            + "|entity\\.(states|barred|due|sweep)|schedule\\.(definitions|progress|timers|skipped|turns)"
            + "|queue\\.(settings|spent|timers)|workflow\\.(timers|channels|sensitive|receipts)");

    /** How long the reply of an entity may outlast the window of its key. */
    private static final Duration REPLY_MARGIN = Duration.ofMinutes(2);

    List<Erasure.Holder> list() {
        List<Erasure.Holder> holders = new ArrayList<>();
        MusterNode node = services.node();
        if (node.config().membership().witness()) {
            return holders;
        }
        services.handlers().forEach((name, handler) -> {
            Group group = node.group(name);
            try {
                if (group.isLocal() && handler instanceof ServiceState<?, ?> state) {
                    group.read(Consistency.LOCAL, node.config().calls().readTimeout(), state::lastExpiries)
                            .forEach((table, expiry) -> {
                                if (!SAFE.matcher(table).matches()) {
                                    holders.add(describe(table, expiry - state.clockLead()));
                                }
                            });
                }
            } catch (MusterException e) {
                holders.add(Erasure.Holder.failure(
                        node.id(), "the tables of group " + name, String.valueOf(e.getMessage())));
            }
        });
        node.groups().stream()
                .filter(this::hasBacklog)
                .forEach(name -> holders.add(Erasure.Holder.kept(
                        "events and jobs that wait in group " + name,
                        null,
                        "they stay until their relay; 'muster status' shows a stalled one")));
        return holders;
    }

    private boolean hasBacklog(String group) {
        try {
            History history = NodeInternals.of(services.node()).replicas().history();
            BacklogHandler source = ForwardingHandler.find(history.handlerOf(group), BacklogHandler.class);
            return source != null && source.holdsAny();
        } catch (ServiceException noLocalBeans) {
            return false;
        }
    }

    private Erasure.Holder describe(String table, long expiry) {
        Instant now = services.node().host().clock().instant();
        return switch (table) {
            case "workflow.closed" ->
                Erasure.Holder.kept(
                        "closed workflows and jobs",
                        Instant.ofEpochMilli(expiry),
                        "failed ones stay longest; 'muster jobs search TEXT' finds jobs, and 'muster workflows delete'"
                                + " ends one earlier");
            case "workflow.executions",
                    "workflow.slots",
                    "workflow.signals",
                    "workflow.annexes",
                    "workflow.checkpoints",
                    "workflow.requests",
                    "workflow.former",
                    "workflow.follow-ups",
                    "workflow.replaced-jobs",
                    "workflow.tickets",
                    "queue.tickets",
                    "queue.turns",
                    "shard.letters",
                    "shard.partials" ->
                Erasure.Holder.kept(
                        "the arguments and steps of workflows and jobs",
                        null,
                        "they stay until it has closed and its retention has ended");
            case "entity.messages" ->
                Erasure.Holder.kept(
                        "stored messages of entities",
                        null,
                        "they stay until their delivery, or 'muster dead-letters drop'");
            case "entity.replies" ->
                Erasure.Holder.kept(
                        "replies of entities",
                        now.plus(Waits.max(services.node().config().sessions().idempotencyWindow(), Duration.ofDays(1)))
                                .plus(REPLY_MARGIN),
                        "they keep retries from running twice");
            case "messages", "pieces" -> topics(now);
            case "records", "exits", "workflow.losses" ->
                Erasure.Holder.kept(
                        "failure messages, if any, in the records of work",
                        null,
                        "they stay until newer records replace them");
            default -> Erasure.Holder.kept("the services' table " + table, null, "it stays until its work has ended");
        };
    }

    private Erasure.Holder topics(Instant now) {
        List<TopicStatus> filled = services.topics().list().stream()
                .filter(topic -> topic.bytes() > 0)
                .toList();
        Duration age = filled.stream().map(topic -> topic.retention().maxAge()).reduce(Duration.ZERO, Waits::max);
        return Erasure.Holder.kept(
                "messages of durable topics",
                now.plus(age),
                "a shorter retention ends them earlier, and a consumer that lags may delay it");
    }
}

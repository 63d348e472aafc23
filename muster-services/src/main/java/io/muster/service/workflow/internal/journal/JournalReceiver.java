package io.muster.service.workflow.internal.journal;

import io.muster.CommandRejectedException;
import io.muster.Consistency;
import io.muster.NoQuorumException;
import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.service.internal.Driver;
import io.muster.service.internal.EventPosition;
import io.muster.service.internal.StartReceiver;
import io.muster.service.internal.Waits;
import io.muster.service.sharding.internal.PartClient;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.workflow.internal.RequestedStart;
import io.muster.service.workflow.internal.Starts;
import io.muster.service.workflow.internal.StoredStart;
import io.muster.service.workflow.internal.WorkflowType;
import io.muster.service.workflow.internal.journal.state.JournalCommand;
import io.muster.service.workflow.internal.journal.state.JournalQueries;
import io.muster.service.workflow.internal.journal.state.JournalReply;
import io.muster.service.workflow.internal.journal.state.JournalState;
import io.muster.service.workflow.internal.journal.state.RunKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the starts that writes have requested to their shards. Each shard stores the last position of each channel,
 * so a repetition has no effect, also after the execution is gone.
 *
 * @param external starts workflows if another engine is configured, and is null otherwise
 */
record JournalReceiver(
        JournalEngine engine,
        PartClient<JournalState, JournalCommand, JournalReply> client,
        JournalStarter starter,
        @Nullable Starts external)
        implements StartReceiver {
    private record Pending(
            int index,
            EventPosition position,
            ShardId shard,
            RunKey key,
            UUID runId,
            StoredStart start,
            boolean moves) {}

    /** Returns the items that their shards are not known to have. */
    private Stream<Pending> missing(String channel, List<Item> items, Consistency level) {
        Map<ShardId, EventPosition> received = new TreeMap<>();
        return IntStream.range(0, items.size())
                .mapToObj(i -> pending(i, items.get(i)))
                .filter(each -> each.position.isNewTo(
                        received.computeIfAbsent(each.shard, shard -> last(shard, channel, level))));
    }

    private Pending pending(int index, Item item) {
        RequestedStart requested = RequestedStart.decode(item.value());
        RunKey key = new RunKey(requested.start().type(), requested.key());
        return new Pending(
                index,
                item.position(),
                engine.shard(key),
                key,
                requested.runId(),
                requested.start(),
                requested.moves());
    }

    private EventPosition last(ShardId shard, String channel, Consistency level) {
        return EventPosition.decode(client.read(shard, level, JournalQueries.RECEIVED, channel));
    }

    @Override
    public int received(String channel, List<Item> items) {
        return missing(channel, items, Consistency.LOCAL)
                .findFirst()
                .map(Pending::index)
                .orElse(items.size());
    }

    @Override
    public EventPosition lastOfUnknownTypes(String group) {
        List<String> known = engine.catalog().names().stream()
                .map(type -> StartReceiver.channel(group, type, ""))
                .toList();
        return engine.readAll(JournalQueries.CHANNELS, true)
                .flatMap(channels -> channels.positions().entrySet().stream())
                .filter(channel -> channel.getKey().startsWith(group + "/")
                        && known.stream().noneMatch(channel.getKey()::startsWith))
                .map(channel -> EventPosition.decode(channel.getValue()))
                .sorted()
                .reduce((earlier, later) -> later.storedAfter(earlier))
                .orElse(EventPosition.START);
    }

    @Override
    public int deliver(String channel, List<Item> items, EventPosition doubtful) {
        // A shard skips a repetition by itself, but an external start precedes that check.
        List<Pending> missing = missing(channel, items, external == null ? Consistency.LOCAL : Consistency.LINEARIZABLE)
                .toList();
        if (missing.isEmpty()) {
            return items.size();
        }
        StoredStart first = missing.getFirst().start;
        WorkflowType type = engine.catalog().workflow(first.type());
        var _ = type == null ? null : type.checked();
        // An external engine knows only the last start of a key, so each of its starts is recorded at once.
        for (int count = external == null || first.job() ? missing.size() : 1; ; count /= 2) {
            try {
                send(channel, missing.subList(0, count), type == null ? EventPosition.START : doubtful);
                return count == missing.size() ? items.size() : missing.get(count).index;
            } catch (OverloadedException | CommandRejectedException tooMany) {
                if (count == 1) {
                    throw tooMany;
                }
            }
        }
    }

    /** Sends one command to each shard. A second one could overtake the first, whose starts would then be skipped. */
    private void send(String channel, List<Pending> starts, EventPosition doubtful) {
        Map<ShardId, List<Pending>> byShard =
                starts.stream().collect(Collectors.groupingBy(Pending::shard, TreeMap::new, Collectors.toList()));
        byShard.forEach((shard, share) -> {
            engine.sensitive().reportTo(shard);
            long bytes = share.stream()
                    .mapToLong(each -> each.start.input().size() + JournalRoom.ROW_BYTES)
                    .sum();
            engine.room().forStart(shard, Set.of(share.getFirst().key.type()), bytes);
        });
        starter.checkQueues(starts.stream().map(Pending::start).toList());
        Map<ShardId, List<JournalCommand.Requested>> commands = new TreeMap<>();
        starts.forEach(each ->
                commands.computeIfAbsent(each.shard, _ -> new ArrayList<>()).add(request(each, doubtful)));
        int shards = client.layout().count(ShardId.DEFAULT_GROUP);
        CompletableFuture<?> all = CompletableFuture.allOf(commands.entrySet().stream()
                .map(each -> client.submit(
                        each.getKey(),
                        new JournalCommand.StartOnce(channel, shards, each.getValue()),
                        client.options()))
                .toArray(CompletableFuture<?>[]::new));
        if (!Waits.doneUninterruptibly(
                client.node().host(), all, client.options().timeout().plusMinutes(1))) {
            throw new NoQuorumException("a shard has not answered", Driver.IDLE, null);
        }
        var _ = Waits.result(all.thenApply(_ -> true));
    }

    /** Takes the bytes of an existing execution with an equal input. They differ once its class has gained a field. */
    private StoredStart withKnownInput(Pending pending) {
        StoredStart start = pending.start;
        WorkflowType type = engine.catalog().workflow(start.type());
        if (type == null
                || start.keyWindow() == StoredStart.GENERATED_KEY
                || client.read(pending.shard, Consistency.LOCAL, JournalQueries.FIND, pending.key) == null) {
            return start;
        }
        return engine.execution(start.type(), pending.key.key())
                .started()
                .filter(first -> type.sameInput(first.input(), start.input()))
                .map(first -> start.withInput(first.input()))
                .orElse(start);
    }

    private JournalCommand.Requested request(Pending pending, EventPosition doubtful) {
        StoredStart stored = withKnownInput(pending);
        StoredStart ordered = stored.revised(
                stored.version(),
                stored.retention(),
                stored.options().queue(),
                engine.catalog().monitor().nextOrder());
        String refusal = null;
        if (!pending.position.isNewTo(doubtful)) {
            refusal = "another build may have started it under another name";
        } else if (external != null && !stored.job()) {
            try {
                var _ = external.start(stored, pending.key.key(), "write/" + pending.runId);
                return JournalCommand.Requested.at(pending.position, pending.runId, null, null);
            } catch (ServiceException e) {
                if (e.retryable()) {
                    throw e;
                }
                refusal = e.getMessage();
            }
        }
        return JournalCommand.Requested.at(
                pending.position, pending.runId, starter.command(pending.key, ordered, pending.moves), refusal);
    }
}

package io.muster.service.entity.internal;

import io.muster.Host;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.config.CountLimits;
import io.muster.config.CountLimits.Limit;
import io.muster.internal.NodeInternals;
import io.muster.service.entity.ClusterEntities;
import io.muster.service.entity.StoredMessage;
import io.muster.service.entity.internal.inbox.InboxCommand;
import io.muster.service.entity.internal.inbox.Inboxes;
import io.muster.service.internal.CallContexts;
import io.muster.service.internal.ServiceModule;
import io.muster.service.internal.problems.Causes;
import io.muster.service.internal.problems.Findings;
import io.muster.service.internal.problems.Problem;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.internal.problems.ProblemSource;
import io.muster.service.internal.sql.SqlSteps;
import io.muster.service.sharding.internal.PartClient;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.sharding.internal.ShardModule;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Assembles the entities of one node on its shards. */
public final class EntityModule implements ServiceModule, ProblemSource {
    /** How many dead letters of each shard are read to find their causes for the list of problems. */
    private static final int SAMPLE = 100;

    private final ShardModule shards;
    private final SqlSteps sql;
    private final CallContexts contexts;
    private final Map<ShardId, EntityWorker> workers = new ConcurrentHashMap<>();
    private volatile @Nullable EntityService service;

    /** Creates the module. The shards must declare {@link Inboxes#PART}, and start first. */
    public EntityModule(ShardModule shards, SqlSteps sql, CallContexts contexts) {
        this.contexts = contexts;
        this.shards = shards;
        this.sql = sql;
    }

    @Override
    public void start(MusterNode node) {
        PartClient<Inboxes, InboxCommand, Inboxes.Receipt> client = shards.client(Inboxes.PART);
        client.serve(InboxQueries.MESSAGES);
        client.serve(InboxQueries.ENDING);
        client.serve(InboxQueries.RELIEF);
        client.serve(InboxQueries.LARGEST_STATES);
        client.serve(InboxQueries.STATES);
        client.serve(InboxQueries.STATE);
        client.serve(InboxQueries.COUNTS);
        client.serve(EntityLines.EXTENT);
        client.serve(EntityLines.SLICE);
        client.serve(EntityImport.PLAN);
        EntityRegistry registry = new EntityRegistry(contexts, shards.waiting());
        EntityService started = new EntityService(client, registry);
        service = started;
        if (node.config().client()) {
            return;
        }
        shards.lead(Inboxes.PART, leader -> {
            EntityWorker worker = new EntityWorker(leader, started, sql);
            workers.put(leader.shard(), worker);
            leader.onEnd(() -> node.host().start("muster-entity", () -> {
                workers.remove(leader.shard(), worker);
                worker.end();
            }));
            return worker;
        });
        DirectRequest.QUESTION.serveAsync(node.requests(), request -> serve(node.host(), request, ""));
        NestedRequest.QUESTION.serveAsync(node.requests(), request -> serveNested(node.host(), request));
        watchLimits(NodeInternals.of(node).limits());
        node.telemetry().gauge("muster_entities_active", registry.instances()::get);
        for (StoredMessage.State state : StoredMessage.State.values()) {
            node.telemetry()
                    .gauge(
                            "muster_entity_messages{state=\"" + state.name().toLowerCase(Locale.ROOT) + "\"}",
                            () -> client.layout().all().stream()
                                    .mapToLong(shard -> client.peek(shard, inboxes -> inboxes.count(state)))
                                    .sum());
        }
    }

    private CompletableFuture<byte[]> serveNested(Host host, NestedRequest request) {
        return switch (request) {
            case NestedRequest.Send send ->
                serve(host, send.request(), send.id()).thenApply(NestedRequest.SEND.response()::encode);
            case NestedRequest.Probe probe ->
                answer(
                                host,
                                probe.call(),
                                NestedRequest.Standing.FREE,
                                (calls, result) -> result.complete(calls.standing(probe.call())))
                        .thenApply(NestedRequest.Standing.CODEC::encode);
            case NestedRequest.Withdraw withdraw ->
                answer(host, withdraw.call(), false, (calls, result) -> calls.withdraw(withdraw.call(), result))
                        .thenApply(removed -> new byte[] {(byte) (removed ? 1 : 0)});
        };
    }

    /**
     * Runs {@code code} on a new thread, because it may block on the worker's lock. The result is {@code withoutLeader}
     * if this node does not lead the shard.
     */
    private <T> CompletableFuture<T> answer(
            Host host, NestedRequest.Call call, T withoutLeader, BiConsumer<NestedCalls, CompletableFuture<T>> code) {
        EntityWorker worker = workers.get(call.shard());
        if (worker == null) {
            return CompletableFuture.completedFuture(withoutLeader);
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        host.start("muster-entity-call", () -> {
            try {
                code.accept(worker.nested(), result);
            } catch (MusterException e) {
                result.complete(withoutLeader);
            }
        });
        return result;
    }

    private CompletableFuture<DirectResponse> serve(Host host, DirectRequest request, String id) {
        CompletableFuture<DirectResponse> response = new CompletableFuture<>();
        EntityWorker worker = workers.get(request.shard());
        if (worker == null) {
            response.complete(DirectCalls.MOVED);
        } else {
            host.start("muster-entity-call", () -> {
                try {
                    worker.direct().serve(request, id, response);
                } catch (MusterException e) {
                    response.complete(
                            new DirectResponse.Refused("its leader cannot reach a quorum (" + e.code() + ")"));
                }
            });
        }
        return response;
    }

    private void watchLimits(CountLimits limits) {
        limits.watch(
                new Limit("entity instances", EntityWorker.INSTANCES_MAX, false, "end calls sooner, or add members"),
                () -> workers.values().stream().mapToInt(EntityWorker::busy).sum());
        limits.watchEach(
                new Limit("entity streams of a shard", DirectCalls.STREAMS_MAX, false, "close streams sooner"),
                () -> workers.entrySet().stream()
                        .collect(Collectors.toMap(
                                each -> each.getKey().name(),
                                each -> each.getValue().direct().openStreams())));
    }

    @Override
    public void findProblems(Findings findings) {
        PartClient<Inboxes, InboxCommand, Inboxes.Receipt> client = shards.client(Inboxes.PART);
        var page = new InboxQueries.Page(StoredMessage.State.DEAD, "", null, findings.wantsCauses() ? SAMPLE : 0);
        ProblemKind kind = ProblemKind.ENTITY_DEAD_LETTERS;
        for (ShardId shard : client.layout().all()) {
            findings.addIfHeld(
                    "messages in " + shard.name(),
                    () -> client.peek(shard, InboxQueries.MESSAGES, page).map(dead -> {
                        List<Problem> sample = dead.messages().stream()
                                .map(letter -> kind.inCluster(
                                        letter.call().to().type(), Causes.of(letter.failure()), 1, letter.failure()))
                                .toList();
                        // Uses the shard's count of dead letters only if the page is full, because the count may
                        // include letters that are newer than the page.
                        return sample.size() < page.limit()
                                ? sample
                                : Findings.sampled(
                                        kind, "", client.peek(shard, inboxes -> inboxes.count(page.state())), sample);
                    }));
        }
    }

    /** Returns the entities of the started node. */
    public ClusterEntities entities() {
        return Objects.requireNonNull(service, "the entities have not started");
    }

    /** Sends a stored tell, once for each idempotency key. */
    public void deliver(StoredTell tell, String idempotencyKey) {
        tell.send(Objects.requireNonNull(service, "the entities have not started"), idempotencyKey);
    }

    /** Ends the search for moved entities. The shard module has already ended the workers. */
    @Override
    public void stop() {
        EntityService started = service;
        if (started != null) {
            started.moved().stop();
        }
    }
}

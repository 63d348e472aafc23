package io.muster.service.entity.internal;

import io.muster.Consistency;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.entity.ClusterEntities;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityRef;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.EntityTypeRegistered;
import io.muster.service.entity.SavedState;
import io.muster.service.entity.StoredMessage;
import io.muster.service.entity.internal.inbox.Address;
import io.muster.service.entity.internal.inbox.InboxCommand;
import io.muster.service.entity.internal.inbox.Inboxes;
import io.muster.service.entity.internal.inbox.MessageIds;
import io.muster.service.internal.CallContexts;
import io.muster.service.internal.Names;
import io.muster.service.internal.RequestKey;
import io.muster.service.internal.WorkflowThread;
import io.muster.service.internal.WriteOutcomes;
import io.muster.service.sharding.internal.PartClient;
import io.muster.service.sharding.internal.ShardId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Implements {@link ClusterEntities} on one node. */
final class EntityService implements ClusterEntities {
    private static final int PAGE_MAX = 1000;

    private final PartClient<Inboxes, InboxCommand, Inboxes.Receipt> shards;
    private final EntityRegistry registry;
    private final DirectClient direct;
    private final StoredClient stored;
    private final MovedEntities moved;

    EntityService(PartClient<Inboxes, InboxCommand, Inboxes.Receipt> shards, EntityRegistry registry) {
        this.shards = shards;
        this.registry = registry;
        this.direct = new DirectClient(shards);
        this.stored = new StoredClient(shards);
        this.moved = new MovedEntities(shards, registry.waiting().builds());
    }

    MovedEntities moved() {
        return moved;
    }

    PartClient<Inboxes, InboxCommand, Inboxes.Receipt> shards() {
        return shards;
    }

    EntityRegistry registry() {
        return registry;
    }

    CallContexts contexts() {
        return registry.contexts();
    }

    DirectClient direct() {
        return direct;
    }

    StoredClient stored() {
        return stored;
    }

    ShardId locate(EntityModel model, String id) {
        ShardId shard =
                shards.layout().locate(model.shardGroup(id), model.type().name(), id);
        moved.beforeCall(model, shard.group());
        return shard;
    }

    /**
     * Returns the caller's context to send with a call, or null if it has none.
     *
     * @param forbidsWrites whether the call is a part of a keyed block, but carries no key
     */
    CallContexts.@Nullable Values context(boolean forbidsWrites) {
        WorkflowThread.forbid("an entity");
        SortedMap<String, String> values =
                registry.contexts().capture(shards.node().telemetry().tracer());
        if (forbidsWrites) {
            values.put(EntityRun.FORBIDS_WRITES, "");
        }
        return values.isEmpty() ? null : new CallContexts.Values(values);
    }

    void checkOffers(EntityModel model, Class<?> api) {
        if (!model.offers(api)) {
            throw EntityRegistry.unknown(
                    shards.node().id(),
                    api.getName() + " as an interface of '" + model.type().name() + "'");
        }
    }

    @Override
    public <T> Entities<T> register(EntityType<T> type) {
        registry.register(new EntityOverrides(shards.node().config()).apply(type, shards.layout()), moved::add);
        return of(type.name(), type.api());
    }

    @Override
    public AutoCloseable onRegistration(Consumer<EntityTypeRegistered> listener) {
        return registry.listen(Objects.requireNonNull(listener, "listener"));
    }

    @Override
    public <T> Entities<T> of(String name, Class<T> api) {
        EntityModel model = registry.find(name);
        if (model == null) {
            throw EntityRegistry.unknown(shards.node().id(), "the entity type '" + Names.shown(name, 100) + "'");
        }
        checkOffers(model, api);
        return new OfType<>(model, api);
    }

    @Override
    public <T> Entities<T> of(Class<T> api) {
        List<EntityModel> offering = registry.offering(api);
        if (offering.size() != 1) {
            throw new ServiceException(
                    ServiceCodes.ENTITY_CODE_ABSENT,
                    ServiceException.Reason.MISUSE,
                    offering.size() + " entity types implement " + api.getName()
                            + ": register exactly one, or name the type");
        }
        return new OfType<>(offering.getFirst(), api);
    }

    @Override
    public List<StoredMessage> messages(StoredMessage.State state, String after, int limit) {
        checkLimit(limit, "messages");
        ShardId from = after.isEmpty()
                ? null
                : MessageIds.shard(after)
                        .orElseThrow(() -> new IllegalArgumentException(
                                "'" + Names.shown(after, 60) + "' is not a message id: use the last one of a page"));
        List<StoredMessage> page = new ArrayList<>();
        for (ShardId shard : shards.layout().all()) {
            if (page.size() < limit && (from == null || shard.compareTo(from) >= 0)) {
                page.addAll(list(shard, state, shard.equals(from) ? after : "", null, limit - page.size()));
            }
        }
        return page;
    }

    private static void checkLimit(int limit, String what) {
        if (limit < 1 || limit > PAGE_MAX) {
            throw new IllegalArgumentException("a page of " + limit + " " + what + ": use 1 to " + PAGE_MAX);
        }
    }

    @Override
    public List<SavedState> largestStates(String shard, int limit) {
        checkLimit(limit, "states");
        List<ShardId> wanted = shards.layout().all().stream()
                .filter(id -> shard.isEmpty() || id.name().equals(shard))
                .toList();
        if (wanted.isEmpty()) {
            throw new IllegalArgumentException(
                    "there is no shard '" + Names.shown(shard, 60) + "': use a name such as muster-shard-0");
        }
        return wanted.stream()
                .flatMap(id -> Objects.requireNonNull(
                                shards.read(id, Consistency.LINEARIZABLE, InboxQueries.LARGEST_STATES, limit))
                        .sizes()
                        .stream()
                        .map(size -> new SavedState(size.of().type(), size.of().id(), id.name(), size.bytes())))
                .sorted(Comparator.comparingInt(SavedState::bytes).reversed())
                .limit(limit)
                .toList();
    }

    /** Deletes the state in every shard group, because the type may be unknown or may have changed its group. */
    @Override
    public boolean deleteState(String type, String id) {
        Address address =
                new Address(Names.check("type of entities", type), Names.check("member of '" + type + "'", id));
        RequestKey.refuse("ClusterEntities.deleteState");
        boolean deleted = false;
        for (String group : shards.layout().groups()) {
            ShardId shard = shards.layout().locate(group, type, id);
            Inboxes.Receipt receipt = WriteOutcomes.record(
                    () -> shards.call(shard, new InboxCommand.DeleteState(address), shards.options()));
            if (receipt.equals(Inboxes.BUSY)) {
                throw new ServiceException(
                        ServiceCodes.ENTITY_BUSY,
                        ServiceException.Reason.CONFLICT,
                        address + " has a stored call that could save its state again: wait for that call, or drop it");
            }
            deleted |= receipt.position() != 0;
        }
        return deleted;
    }

    /** Returns whether this node knows that the method of a message takes a sensitive value. */
    boolean isSensitive(StoredMessage message) {
        EntityModel model = registry.find(message.type());
        RpcMethod method = model == null ? null : model.method(message.method());
        return method != null && !method.arguments().sensitiveFields().isEmpty();
    }

    private List<StoredMessage> list(
            ShardId shard, StoredMessage.State state, String after, @Nullable Address to, int limit) {
        InboxQueries.Page page = new InboxQueries.Page(state, after, to, limit);
        return Objects.requireNonNull(shards.read(shard, Consistency.LINEARIZABLE, InboxQueries.MESSAGES, page))
                .messages()
                .stream()
                .map(message -> new StoredMessage(
                        message.id(),
                        message.call().to().type(),
                        message.call().to().id(),
                        message.call().method(),
                        Base64.getEncoder()
                                .encodeToString(message.call().arguments().array()),
                        message.state(),
                        Instant.ofEpochMilli(message.since()),
                        message.failures(),
                        message.failure()))
                .toList();
    }

    @Override
    public boolean requeue(String messageId) {
        return change(messageId, new InboxCommand.Requeue(messageId));
    }

    @Override
    public boolean drop(String messageId) {
        return change(messageId, new InboxCommand.Drop(messageId, null));
    }

    @Override
    public boolean drop(String messageId, StoredMessage.State state) {
        return change(messageId, new InboxCommand.Drop(messageId, state));
    }

    private boolean change(String messageId, InboxCommand command) {
        return MessageIds.shard(messageId)
                .filter(shards.layout().all()::contains)
                .map(shard -> shards.write("a change to message " + messageId, shard, command)
                                .position()
                        != 0)
                .orElse(false);
    }

    private final class OfType<T> implements Entities<T> {
        private final EntityModel model;
        private final Class<T> api;

        OfType(EntityModel model, Class<T> api) {
            this.model = model;
            this.api = api;
        }

        private Address address(String id) {
            return new Address(
                    model.type().name(),
                    Names.check("member of '" + model.type().name() + "'", id));
        }

        @Override
        public EntityRef<T> ref(String id) {
            return new Reference<>(
                    EntityService.this,
                    model,
                    api,
                    address(id),
                    new Reference.Options(null, 0, 0, shards.options().timeout()));
        }

        @Override
        public List<String> tellAll(
                Collection<String> ids, @Nullable String key, Function<String, EntityRef.Tell<T>> tells) {
            if (key == null) {
                RequestKey.refuse("tellAll without a key");
            }
            EntityRun turn = EntityRun.current();
            if (key == null && turn != null && turn.message() != null) {
                // In a persisted method, tells without a key are committed with the method's result.
                return Entities.super.tellAll(ids, null, tells);
            }
            if (key != null && Set.copyOf(ids).size() < ids.size()) {
                throw new IllegalArgumentException(
                        "an id occurs twice, but a key counts once for each entity: use two keys");
            }
            List<StoredTell> all = ids.stream()
                    .map(id -> StoredTell.of(ref(id).key(key), tells.apply(id)))
                    .toList();
            BulkTell bulk = new BulkTell(EntityService.this);
            return key == null ? WriteOutcomes.record(() -> bulk.send(all)) : bulk.send(all);
        }

        @Override
        public boolean cancel(String messageId) {
            return change(messageId, new InboxCommand.Drop(messageId, StoredMessage.State.DELAYED));
        }

        @Override
        public List<StoredMessage> deadLetters(String id) {
            Address address = address(id);
            return list(locate(model, id), StoredMessage.State.DEAD, "", address, PAGE_MAX);
        }

        @Override
        public List<@Nullable Object> arguments(StoredMessage message) {
            RpcMethod method = message.type().equals(model.type().name()) ? model.method(message.method()) : null;
            if (method == null) {
                throw EntityRegistry.unknown(
                        shards.node().id(),
                        "the method '" + message.method() + "' of '"
                                + model.type().name() + "'");
            }
            return Arrays.asList(method.arguments().decode(Base64.getDecoder().decode(message.arguments())));
        }
    }
}

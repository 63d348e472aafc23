package io.muster.service.entity.internal;

import io.muster.Consistency;
import io.muster.ServiceException;
import io.muster.codec.TypeCodec;
import io.muster.codec.view.Excerpt;
import io.muster.codes.ServiceCodes;
import io.muster.service.entity.ClusterEntities;
import io.muster.service.entity.SavedState;
import io.muster.service.entity.internal.inbox.Address;
import io.muster.service.entity.internal.inbox.InboxCommand;
import io.muster.service.entity.internal.inbox.Inboxes;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.problems.WorkCounts;
import io.muster.service.sharding.internal.PartClient;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Shows operators the entities that have a saved state, and the calls that wait for entities. */
public final class EntityInspection {
    private static final int PAGE_MAX = 1000;

    private final PartClient<Inboxes, InboxCommand, Inboxes.Receipt> shards;
    private final EntityRegistry registry;

    /** The saved state of an entity as JSON text. */
    public record Shown(String type, String entityId, int bytes, String json) {}

    /** Creates the view of the entities of a node. */
    public EntityInspection(ClusterEntities entities) {
        this.shards = ((EntityService) entities).shards();
        this.registry = ((EntityService) entities).registry();
    }

    /** Returns up to {@code limit} saved states of an entity type, starting after the entity id {@code after}. */
    public List<SavedState> list(String type, String after, int limit) {
        if (limit < 1 || limit > PAGE_MAX) {
            throw new IllegalArgumentException("a page of " + limit + " entities: use 1 to " + PAGE_MAX);
        }
        InboxQueries.Following page = new InboxQueries.Following(new Address(type, after), limit);
        return shards.layout().all().stream()
                .flatMap(shard -> Objects.requireNonNull(
                                shards.read(shard, Consistency.LINEARIZABLE, InboxQueries.STATES, page))
                        .sizes()
                        .stream()
                        .map(size -> new SavedState(type, size.of().id(), shard.name(), size.bytes())))
                .sorted(Comparator.comparing(SavedState::entityId))
                .limit(limit)
                .toList();
    }

    /** Returns the saved state of an entity. It looks in every shard group, because the type may have moved. */
    public Optional<Shown> state(String type, String id) {
        return shards.layout().groups().stream()
                .map(group -> shards.read(
                        shards.layout().locate(group, type, id),
                        Consistency.LINEARIZABLE,
                        InboxQueries.STATE,
                        new Address(type, id)))
                .filter(state -> state != null && state.size() > 0)
                .findFirst()
                .map(state -> new Shown(type, id, state.size(), json(type, state)));
    }

    /**
     * Formats a state as JSON. This needs the state's class, because only the class tells which values are sensitive.
     */
    private String json(String type, Bytes state) {
        TypeCodec<Object> codec = new StateClasses(registry, type).codecOf(state);
        if (codec != null) {
            return Excerpt.ofCommand(codec, codec.decode(state.array()));
        }
        throw new ServiceException(
                ServiceCodes.ENTITY_CODE_ABSENT,
                ServiceException.Reason.MISUSE,
                "node '" + shards.node().id() + "' has not run an entity of type '" + type
                        + "' with this state since its start, and does not know its class:"
                        + " ask the leader of its shard");
    }

    /** Returns the queued calls as waiting work, and the dead letters as failed work. */
    public WorkCounts counts() {
        return shards.layout().all().stream()
                .map(shard -> Objects.requireNonNull(shards.read(shard, Consistency.LOCAL, InboxQueries.COUNTS, true)))
                .map(counts -> new WorkCounts(counts.queued(), 0, counts.dead()))
                .reduce(WorkCounts.NONE, WorkCounts::plus);
    }
}

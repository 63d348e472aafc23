package io.muster.service.entity.internal;

import io.muster.Consistency;
import io.muster.codec.TypeCodec;
import io.muster.codec.view.ExportLine;
import io.muster.codec.view.JsonValues;
import io.muster.codec.view.LineOutcome;
import io.muster.service.entity.ClusterEntities;
import io.muster.service.entity.internal.inbox.Address;
import io.muster.service.entity.internal.inbox.InboxCommand;
import io.muster.service.entity.internal.inbox.Inboxes;
import io.muster.service.entity.internal.inbox.SavedStates;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.ImportTarget;
import io.muster.service.internal.Names;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.sharding.internal.ShardQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Imports the saved states of one entity type. */
public final class EntityImport implements ImportTarget<SavedStates.State> {
    static final ShardQuery<InboxCommand.PutStates, String> PLAN = ShardQuery.of(
            Inboxes.PART,
            "states-plan",
            InboxCommand.PutStates.class,
            String.class,
            (inboxes, put) -> LineOutcome.letters(inboxes.plan(put)));

    private final EntityService service;
    private final EntityModel model;
    private final List<TypeCodec<Object>> codecs;

    /** Creates the import of a type, or throws {@link IllegalArgumentException} if this node does not know it. */
    public EntityImport(ClusterEntities entities, String type) {
        this.service = (EntityService) entities;
        EntityModel known = service.registry().find(type);
        this.codecs = new StateClasses(service.registry(), type).codecs();
        if (known == null || codecs.isEmpty()) {
            throw new IllegalArgumentException("this node knows no entity type '" + Names.shown(type, 100)
                    + "' with a saved state: check the name, or ask a node that has run it");
        }
        this.model = known;
    }

    @Override
    public SavedStates.State convert(ExportLine line) {
        line.refuse("an entity", "expiresAt", "priority");
        if (!(line.get("key") instanceof String id) || line.get("value") == null) {
            throw new IllegalArgumentException("the line needs the entity's id as the string 'key', and a 'value'");
        }
        Address address = new Address(model.type().name(), Names.check("entity id", id));
        Set<Bytes> readings = new LinkedHashSet<>();
        IllegalArgumentException refusal = null;
        for (TypeCodec<Object> codec : codecs) {
            try {
                Object value = JsonValues.fromTree(codec, line.get("value"), "value");
                readings.add(RpcMethod.bounded(codec.encodeStored(value), "state", address));
                service.registry()
                        .waiting()
                        .builds()
                        .beforeWrite(service.registry().statePlace(address.type(), (Class<?>) codec.type()));
            } catch (IllegalArgumentException e) {
                refusal = e;
            }
        }
        if (readings.size() > 1) {
            throw new IllegalArgumentException("the value fits several state classes of this type. Restore a backup");
        } else if (readings.isEmpty()) {
            throw Objects.requireNonNull(refusal);
        }
        return new SavedStates.State(address, readings.iterator().next());
    }

    @Override
    public int size(SavedStates.State state) {
        // A character takes up to three bytes.
        return state.bytes().size()
                + 3 * (state.of().id().length() + state.of().type().length());
    }

    @Override
    public List<LineOutcome> merge(List<SavedStates.State> states, boolean overwrite, @Nullable Commands commands) {
        Map<ShardId, List<Integer>> byShard = new LinkedHashMap<>();
        for (int i = 0; i < states.size(); i++) {
            byShard.computeIfAbsent(service.locate(model, states.get(i).of().id()), _ -> new ArrayList<>())
                    .add(i);
        }
        LineOutcome[] outcomes = new LineOutcome[states.size()];
        byShard.forEach((shard, indexes) -> {
            List<LineOutcome> own =
                    merge(shard, indexes.stream().map(states::get).toList(), overwrite, commands);
            for (int i = 0; i < indexes.size(); i++) {
                outcomes[indexes.get(i)] = own.get(i);
            }
        });
        return Arrays.asList(outcomes);
    }

    private List<LineOutcome> merge(
            ShardId shard, List<SavedStates.State> states, boolean overwrite, @Nullable Commands commands) {
        InboxCommand.PutStates put = new InboxCommand.PutStates(states, overwrite);
        List<LineOutcome> planned = LineOutcome.parse(
                Objects.requireNonNull(service.shards().read(shard, Consistency.LINEARIZABLE, PLAN, put)));
        List<SavedStates.State> due = ImportTarget.written(states, planned);
        if (commands == null || due.isEmpty()) {
            return planned;
        }
        service.shards().checkRoom(shard, due.stream().mapToLong(this::size).sum());
        return LineOutcome.parse(
                service.shards().call(shard, put, commands.next(planned)).id());
    }
}

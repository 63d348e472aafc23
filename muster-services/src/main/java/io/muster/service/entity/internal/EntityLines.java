package io.muster.service.entity.internal;

import io.muster.Consistency;
import io.muster.codec.TypeCodec;
import io.muster.codec.view.JsonLines;
import io.muster.service.entity.ClusterEntities;
import io.muster.service.entity.internal.inbox.Inboxes;
import io.muster.service.entity.internal.inbox.SavedStates;
import io.muster.service.internal.Names;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.sharding.internal.ShardQuery;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;

/** Exports the saved states of entities, one shard at a time. A shard on other nodes is fetched in slices. */
public final class EntityLines implements JsonLines.Part {
    static final ShardQuery<String, Extent> EXTENT =
            ShardQuery.of(Inboxes.PART, "states-extent", String.class, Extent.class, EntityLines::extent);

    static final ShardQuery<Slice, States> SLICE =
            ShardQuery.of(Inboxes.PART, "states-slice", Slice.class, States.class, EntityLines::slice);

    private static final int SLICE_BYTES = 2 << 20;

    private final EntityService service;
    private final String type;
    private final Map<ShardId, Extent> extents = new LinkedHashMap<>();
    private final Consistency level;

    record Extent(long count, long bytes) {}

    /** Selects the states whose id has the hash {@code number}, modulo {@code count}. */
    record Slice(String type, int number, int count) {}

    record States(List<SavedStates.State> states) {}

    /** Counts the states of one type, or of all for the empty string. It fails if a shard cannot be read. */
    public EntityLines(ClusterEntities entities, String type, Consistency level) {
        this.service = (EntityService) entities;
        this.type = type;
        this.level = level;
        service.shards().layout().all().forEach(shard -> extents.put(shard, read(shard, EXTENT, type)));
        if (!type.isEmpty() && size() == 0 && service.registry().find(type) == null) {
            throw new IllegalArgumentException(
                    "there is no entity type '" + Names.shown(type, 100) + "': see 'muster entities'");
        }
    }

    private <A, T> T read(ShardId shard, ShardQuery<A, T> query, A argument) {
        return Objects.requireNonNull(service.shards().read(shard, level, query, argument));
    }

    private static Extent extent(Inboxes inboxes, String type) {
        LongSummaryStatistics sizes = inboxes.states()
                .ofType(type)
                .mapToLong(state -> state.bytes().size()
                        + state.of().id().length()
                        + state.of().type().length())
                .summaryStatistics();
        return new Extent(sizes.getCount(), sizes.getSum());
    }

    private static States slice(Inboxes inboxes, Slice slice) {
        return new States(inboxes.states()
                .ofType(slice.type())
                .filter(state -> Math.floorMod(state.of().id().hashCode(), slice.count()) == slice.number())
                .toList());
    }

    /** Returns the number of states when they were counted. */
    public long size() {
        return extents.values().stream().mapToLong(Extent::count).sum();
    }

    @Override
    public void writeTo(JsonLines out) throws IOException {
        Map<String, StateClasses> classes = new HashMap<>();
        for (Map.Entry<ShardId, Extent> shard : extents.entrySet()) {
            boolean local = service.shards().examine(shard.getKey(), _ -> true).isPresent();
            int count = local ? 1 : 1 + (int) (shard.getValue().bytes() / SLICE_BYTES);
            for (int number = 0; number < count; number++) {
                for (SavedStates.State state : read(shard.getKey(), SLICE, new Slice(type, number, count))
                        .states()) {
                    TypeCodec<Object> codec = classes.computeIfAbsent(
                                    state.of().type(), name -> new StateClasses(service.registry(), name))
                            .codecOf(state.bytes());
                    out.begin(JsonLines.source("entity", state.of().type()))
                            .plain("key", state.of().id())
                            .stored("value", codec, state.bytes().array())
                            .end();
                }
            }
        }
    }
}

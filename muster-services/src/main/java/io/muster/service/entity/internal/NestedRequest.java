package io.muster.service.entity.internal;

import io.muster.codec.TypeCodec;
import io.muster.question.Body;
import io.muster.question.Question;
import io.muster.service.entity.internal.inbox.Address;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.sharding.internal.ShardId;
import java.util.List;

/**
 * A request that sends, probes or withdraws a call from one entity to another, for deadlock detection. These requests
 * have their own topic, which nodes without deadlock detection refuse without any effect.
 */
sealed interface NestedRequest {
    /** Sends a request to the leader of its shard. The type of the answer depends on the request. */
    Question<NestedRequest, byte[]> QUESTION =
            new Question<>("muster.entities.nested", ServiceCodecs.body(NestedRequest.class), Body.BYTES);

    /** {@link #QUESTION} for a {@link Send}, with the type of its answer. */
    Question<NestedRequest, DirectResponse> SEND =
            new Question<>(QUESTION.topic(), QUESTION.request(), DirectRequest.QUESTION.response());

    /** Makes a best-effort call under an id. The response is a {@link DirectResponse}. */
    record Send(String id, DirectRequest request) implements NestedRequest {}

    /** Asks what holds up a call. The response is a {@link Standing}. */
    record Probe(Call call) implements NestedRequest {}

    /** Removes a call unless it has begun. The response is one byte, which is 1 if the call was removed. */
    record Withdraw(Call call) implements NestedRequest {}

    /** A call to an entity. The id of a persisted call is that of its message. */
    record Call(ShardId shard, Address to, String id, boolean persisted) {}

    /** One wait of an entity for a call. No other wait in the cluster has the same id. */
    record Wait(String id, Address from, Call call) {}

    /**
     * What blocks a call.
     *
     * @param behind the waits of the called entity, one of which must end before the call can proceed; empty if the
     *     call is not blocked
     * @param withdrawable whether the call has certainly not begun
     */
    record Standing(List<Wait> behind, boolean withdrawable) {
        static final TypeCodec<Standing> CODEC = ServiceCodecs.of(Standing.class);
        static final Standing FREE = new Standing(List.of(), false);
    }
}

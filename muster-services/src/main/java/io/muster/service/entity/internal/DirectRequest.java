package io.muster.service.entity.internal;

import io.muster.question.Question;
import io.muster.service.entity.internal.inbox.InboxCommand;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.sharding.internal.ShardId;

/** A best-effort request to the leader of a shard, outside the log. */
sealed interface DirectRequest {
    /** Sends a request to the leader of its shard. */
    Question<DirectRequest, DirectResponse> QUESTION = new Question<>(
            "muster.entities", ServiceCodecs.body(DirectRequest.class), ServiceCodecs.body(DirectResponse.class));

    ShardId shard();

    /**
     * Runs a method, unless the caller's timeout of {@code millis} passes before it begins. A tell is answered at once.
     */
    record Invoke(ShardId shard, InboxCommand.Call call, boolean tell, long millis) implements DirectRequest {}

    /**
     * Asks for the next page of a stream, or closes it. {@code token} is the fencing token of the leader that opened
     * it.
     */
    record Pull(ShardId shard, long token, long stream, boolean close) implements DirectRequest {}
}

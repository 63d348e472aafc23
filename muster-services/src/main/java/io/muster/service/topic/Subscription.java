package io.muster.service.topic;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** A consumer or subscriber on this node. */
public interface Subscription extends AutoCloseable {
    /** {@return a stage that completes with the reason when the subscription ends} */
    CompletionStage<CloseReason> closed();

    /** Ends the subscription. A durable consumer's handler is interrupted, and has 15 seconds to return. */
    @Override
    void close();

    /** {@return the channels to a transient subscriber, one for each node that it has heard from} */
    default List<ChannelStatus> channels() {
        return List.of();
    }
}

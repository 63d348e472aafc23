package io.muster.service.topic;

import java.util.concurrent.CompletionStage;

/** A consumer or subscriber on this node. */
public interface Subscription extends AutoCloseable {
    /** {@return a stage that completes with the reason when the subscription ends} */
    CompletionStage<CloseReason> closed();

    /** Ends the subscription. For a durable consumer, it waits up to 15 seconds for the current message. */
    @Override
    void close();
}

package io.muster.service.topic.internal;

import io.muster.service.internal.CallContexts;
import io.muster.service.topic.MessageHandler;
import java.util.Objects;

/** Gives each call of a handler its own scope of the container, such as a request context. */
record HandlerScope(CallContexts contexts) {
    <M> MessageHandler<M> around(MessageHandler<M> handler) {
        Objects.requireNonNull(handler, "handler");
        return message -> contexts.inScope(() -> {
            handler.handle(message);
            return true;
        });
    }
}

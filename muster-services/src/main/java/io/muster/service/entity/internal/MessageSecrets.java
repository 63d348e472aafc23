package io.muster.service.entity.internal;

import io.muster.service.entity.ClusterEntities;
import io.muster.service.entity.StoredMessage;
import java.util.List;

/** Keeps the sensitive arguments of stored messages out of listings. */
public final class MessageSecrets {
    private MessageSecrets() {}

    /** Returns the messages without the encoded arguments of those methods that take a sensitive value. */
    public static List<StoredMessage> withheld(ClusterEntities entities, List<StoredMessage> messages) {
        return messages.stream()
                .map(message -> entities instanceof EntityService service && service.isSensitive(message)
                        ? new StoredMessage(
                                message.messageId(),
                                message.type(),
                                message.entityId(),
                                message.method(),
                                "",
                                message.state(),
                                message.since(),
                                message.deliveries(),
                                message.failure())
                        : message)
                .toList();
    }
}

package io.muster.service.entity.internal;

import io.muster.service.entity.ClusterEntities;
import io.muster.service.entity.StoredMessage;
import io.muster.service.internal.Secrets;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;

/** Keeps the sensitive arguments of stored messages out of listings, failure texts and the log. */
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

    /** Returns a stack trace as masked text, or its class name if the exception cannot be printed. */
    static String stackTrace(Throwable thrown, List<String> secrets) {
        StringWriter text = new StringWriter();
        try {
            thrown.printStackTrace(new PrintWriter(text));
        } catch (RuntimeException unprintable) {
            return thrown.getClass().getName();
        }
        return Secrets.masked(text.toString(), secrets);
    }
}

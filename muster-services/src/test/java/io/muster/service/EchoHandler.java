package io.muster.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.muster.ApplyContext;
import io.muster.MusterNode;
import io.muster.WriteOptions;
import io.muster.service.internal.backlog.BacklogHandler;
import io.muster.service.topic.internal.ChangeFeed;
import io.muster.service.topic.internal.MessageType;
import io.muster.spi.CommandHandler;
import io.muster.testing.scale.Timeouts;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A group without state that publishes an event of a chosen size for each command. */
final class EchoHandler implements CommandHandler {
    static final String TOPIC = "echoes";

    /** Returns the handler with a change stream to {@link #TOPIC}. */
    static BacklogHandler withStream() {
        return new BacklogHandler(
                new EchoHandler(), List.of(new ChangeFeed(TOPIC, String.class, MessageType.of(String.class))));
    }

    /** Writes a command whose event is a character, repeated. */
    static void write(Services services, char letter, int times) {
        byte[] command = (letter + Integer.toString(times)).getBytes(UTF_8);
        services.node().group(MusterNode.DEFAULT_GROUP).call(command, WriteOptions.of(Timeouts.seconds(30)));
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
        String text = new String(command, UTF_8);
        context.publish(text.substring(0, 1).repeat(Integer.parseInt(text.substring(1))));
        return new byte[0];
    }

    @Override
    public long digest() {
        return 0;
    }

    @Override
    public @Nullable String unsavable() {
        return null;
    }

    @Override
    public void save(OutputStream out) {}

    @Override
    public void load(InputStream in) {}
}

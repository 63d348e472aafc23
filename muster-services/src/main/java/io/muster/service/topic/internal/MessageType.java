package io.muster.service.topic.internal;

import io.muster.ServiceException;
import io.muster.codec.Codecs;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.view.JsonValues;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Names;
import io.muster.service.internal.TypeNames;
import io.muster.service.internal.UserValues;
import io.muster.service.internal.WriteScope;
import io.muster.service.internal.builds.Builds;
import io.muster.service.internal.builds.StoredPlace;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The stored name and the codec of the messages of a topic.
 *
 * @param <T> the type of the messages
 * @param name the name by which a use with another type is noticed
 * @param codec encodes at the publisher and decodes at the consumer
 * @param builds refuses a message that only a newer build can read whole
 * @param place the durable topic that stores the messages, or null
 */
public record MessageType<T>(
        String name,
        TypeCodec<T> codec,
        Builds builds,
        @Nullable StoredPlace place) {
    static final int BYTES_MAX = 256 << 10;

    private static final String LIMIT = "a message may have 256 KiB";

    /** The limit of an event: twice the default size of a command, and half the default retention of a topic. */
    static final int EVENT_BYTES_MAX = 16 << 20;

    /** The maximum length of a topic or consumer name. Both become part of the name of the consumer's lock. */
    private static final int NAME_MAX = 100;

    /** Returns the message type, or throws {@link IllegalArgumentException} with the reason. */
    public static <T> MessageType<T> of(Type type) {
        return of(type, new Builds());
    }

    static <T> MessageType<T> of(Type type, Builds builds) {
        Type boxed = UserValues.boxed(type);
        TypeCodec<T> codec = UserValues.codec(new Codecs(), boxed, "the message");
        builds.define(codec.outlines());
        return new MessageType<>(TypeNames.of(boxed), codec, builds, null);
    }

    /**
     * Returns this type bound to a durable topic. Encoding and decoding with the result fail if this build would
     * misread the topic's messages.
     */
    MessageType<T> storedIn(String topic) {
        // A type without application classes needs no such check, because its stored name identifies it.
        if (codec.outlines().isEmpty()) {
            return this;
        }
        StoredPlace stored = StoredPlace.of("topic<" + name + "> '" + topic + "'", codec);
        builds.declare(stored);
        return new MessageType<>(name, codec, builds, stored);
    }

    /** Returns a valid name of a topic or consumer, and otherwise throws {@link IllegalArgumentException}. */
    public static String checkName(String what, String name) {
        if (Names.check(what, name).length() > NAME_MAX) {
            throw new IllegalArgumentException("the name of " + what + " '" + Names.shown(name, 40)
                    + "' is too long: use at most " + NAME_MAX + " characters");
        }
        return name;
    }

    Bytes encode(T message) {
        return encode(message, codec::encodeStored, BYTES_MAX, LIMIT);
    }

    /**
     * Encodes an event during apply. It accepts a sorted collection whose comparator would be lost, because all
     * releases must give the same result.
     */
    Bytes encodeEvent(T event) {
        return encode(event, codec::encodeInAnyOrder, BYTES_MAX, LIMIT);
    }

    /** Like {@link #encodeEvent}, with the limit of the entries whose events may not be dropped. */
    Bytes encodeKeptEvent(T event) {
        return encode(event, codec::encodeInAnyOrder, EVENT_BYTES_MAX, "an event may have 16 MiB");
    }

    private Bytes encode(T message, Function<T, byte[]> encoder, int maxBytes, String limit) {
        Objects.requireNonNull(message, "a message cannot be null");
        // The check asks other nodes, so for a write the relay makes it.
        if (WriteScope.current() == null) {
            beforeWrite();
        }
        builds.announce();
        return UserValues.encode(() -> encoder.apply(message), name, maxBytes, limit);
    }

    /** Returns the sensitive values in a message, which the failure of a handler may quote. */
    List<String> secrets(Bytes message) {
        return JsonValues.secrets(codec, message.array());
    }

    void beforeWrite() {
        if (place != null) {
            builds.beforeWrite(place);
        }
    }

    T decode(Bytes bytes) {
        if (place != null) {
            builds.beforeRead(place);
        }
        try {
            return builds.read(() -> Objects.requireNonNull(
                    place == null ? codec.decodeRemoved(bytes.array()) : codec.decodeStored(bytes.array())));
        } catch (MalformedValueException e) {
            throw new ServiceException(
                    ServiceCodes.MESSAGE_MISMATCH,
                    ServiceException.Reason.MISUSE,
                    "a message does not fit " + name + ": " + e.getMessage());
        }
    }
}

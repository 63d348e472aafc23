package io.muster.service.collection.internal;

import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.view.ArgumentSearch;
import io.muster.inspect.Rewindable;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.internal.ServiceState;
import io.muster.spi.CommandHandler;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The past of the collections, for one request. */
public final class CollectionHistory implements Rewindable {
    /** The group of the collections. */
    public static final String GROUP = DataState.GROUP;

    private final TypeCodec<DataCommand> commands = ServiceCodecs.of(DataCommand.class);
    private final DataModule live;
    private final CollectionTypes types;
    private @Nullable DataState copy;

    CollectionHistory(DataModule live, CollectionTypes types) {
        this.live = live;
        this.types = types;
    }

    @Override
    public void withCopy(Consumer<CommandHandler> use) {
        copy = new DataState();
        try {
            use.accept(new ServiceState<>("collections", DataCommand.class, DataReply.class, copy));
        } finally {
            copy = null;
        }
    }

    /** Returns the contents of the copy that is in use, without the entries that had expired at a time. */
    public CollectionContents contents(Instant time) {
        return live.contentsOf(Objects.requireNonNull(copy), time);
    }

    @Override
    public Rewindable.@Nullable Call callOf(byte[] command) {
        Unpacker in = new Unpacker(command);
        in.integer();
        return callOf(Objects.requireNonNull(commands.read(in)));
    }

    private Rewindable.@Nullable Call callOf(DataCommand command) {
        return switch (command) {
            case DataCommand.WithClaims claimed -> callOf(claimed.command());
            case DataCommand.Bounded bounded -> callOf(bounded.write());
            case DataCommand.Put put -> call(put, "put", List.of(put.key()));
            case DataCommand.Update update ->
                call(update, update.value() == null ? "remove" : "put", List.of(update.key()));
            case DataCommand.PutAll all -> call(all, "putAll", all.keys());
            case DataCommand.Named named -> {
                String kind = named.getClass().getSimpleName();
                yield new Rewindable.Call(
                        named.name(), Character.toLowerCase(kind.charAt(0)) + kind.substring(1), _ -> Map.of());
            }
            default -> null;
        };
    }

    private Rewindable.Call call(DataCommand.Typed write, String method, List<Bytes> keys) {
        return new Rewindable.Call(write.name(), method, excerpt -> {
            CollectionTypes.Shape shape =
                    write.type().matches("(map|set)<.*") ? types.find(write.name(), write.type()) : null;
            return shape == null
                    ? Map.of()
                    : Map.of(
                            "keys",
                            keys.stream()
                                    .map(key -> ArgumentSearch.view(
                                            excerpt, shape.first().codec(), key.array()))
                                    .toList());
        });
    }
}

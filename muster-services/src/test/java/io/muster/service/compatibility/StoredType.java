package io.muster.service.compatibility;

import static io.muster.service.compatibility.Samples.field;

import io.muster.MusterConfig;
import io.muster.codec.TypeCodec;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.spi.CommandHandler;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/**
 * The commands or the replies of a service's group, or of a part of a shard.
 *
 * @param codec the codec that the service uses
 * @param level returns the level with which the service writes a command, and 0 for a reply
 */
record StoredType(TypeCodec<Object> codec, ToIntFunction<Object> level) {
    /** Finds the types in the handlers of all services, so that a new group or part cannot be overlooked. */
    static SortedMap<String, StoredType> all() {
        Map<String, String> keys = Map.of("muster.preset", "testing", "muster.node.id", "n1", "muster.shards", "1");
        MusterConfig config = MusterConfig.read(keys::get, keys.keySet()).orThrow();
        SortedMap<String, StoredType> types = new TreeMap<>();
        for (CommandHandler handler :
                Services.prepare(config, List.of(Service.values())).handlers().values()) {
            String kind = (String) field(handler, "kind");
            add(types, kind, handler, command -> level(handler, command));
            if (kind.equals("shard")) {
                addParts(types, handler);
            }
        }
        return types;
    }

    /** A command of a part has the level of the shard's command {@code Run} that carries it, or of what it adds. */
    private static void addParts(Map<String, StoredType> types, CommandHandler shard) {
        Object run = types.get("shard.commands").samples().stream()
                .filter(command -> command.getClass().getSimpleName().equals("Run"))
                .findFirst()
                .orElseThrow();
        ((Map<?, ?>) field(field(shard, "logic"), "parts")).forEach((name, mounted) -> {
            Object part = field(mounted, "part");
            add(types, "shard." + name, part, command -> {
                Object body = Samples.create(field(run, "body").getClass(), (Object)
                        codec(part, "commands").encode(command));
                return Math.max(
                        Samples.addedLevel(command), level(shard, Samples.create(run.getClass(), name, 0L, body)));
            });
        });
    }

    private static void add(Map<String, StoredType> types, String name, Object owner, ToIntFunction<Object> level) {
        types.put(name + ".commands", new StoredType(codec(owner, "commands"), level));
        types.put(name + ".replies", new StoredType(codec(owner, "replies"), reply -> 0));
    }

    @SuppressWarnings("unchecked") // the codec gets only values of its own type
    private static TypeCodec<Object> codec(Object owner, String name) {
        return (TypeCodec<Object>) field(owner, name);
    }

    private static int level(CommandHandler handler, Object command) {
        try {
            Method encode = handler.getClass().getDeclaredMethod("encode", Object.class);
            encode.setAccessible(true);
            return ((byte[]) encode.invoke(handler, command))[0];
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot encode " + command, e);
        }
    }

    List<Object> samples() {
        return Samples.of(codec.type(), "value");
    }
}

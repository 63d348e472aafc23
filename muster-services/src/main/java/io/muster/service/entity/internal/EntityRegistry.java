package io.muster.service.entity.internal;

import io.muster.DeploymentRejectedException;
import io.muster.ServiceException;
import io.muster.codec.Codecs;
import io.muster.codec.TypeCodec;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.ServiceCodes;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.EntityTypeRegistered;
import io.muster.service.internal.CallContexts;
import io.muster.service.internal.UserFailures;
import io.muster.service.internal.builds.StoredPlace;
import io.muster.service.internal.builds.WaitingWork;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The entity types of one node, and the codecs and counters that its shards share. This class is thread-safe. */
final class EntityRegistry {
    private final Map<String, EntityModel> models = new ConcurrentHashMap<>();
    private final Map<Class<?>, TypeCodec<Object>> stateCodecs = new ConcurrentHashMap<>();
    private final Map<StateClass, StoredPlace> statePlaces = new ConcurrentHashMap<>();
    private final AtomicInteger instances = new AtomicInteger();
    private final Codecs codecs = new Codecs();
    private final List<Consumer<EntityTypeRegistered>> listeners = new CopyOnWriteArrayList<>();
    private final CallContexts contexts;
    private final WaitingWork waiting;

    private record StateClass(String entityType, Class<?> type) {}

    EntityRegistry(CallContexts contexts, WaitingWork waiting) {
        this.contexts = contexts;
        this.waiting = waiting;
    }

    WaitingWork waiting() {
        return waiting;
    }

    CallContexts contexts() {
        return contexts;
    }

    /** Adds a type. {@code first} receives its model before any caller can get it. */
    void register(EntityType<?> type, Consumer<EntityModel> first) {
        List<Consumer<EntityTypeRegistered>> current;
        synchronized (this) {
            add(type, first);
            current = List.copyOf(listeners);
        }
        current.forEach(listener -> report(listener, type));
    }

    AutoCloseable listen(Consumer<EntityTypeRegistered> listener) {
        Map<String, EntityModel> current;
        synchronized (this) {
            listeners.add(listener);
            current = new TreeMap<>(models);
        }
        current.values().forEach(model -> report(listener, model.type()));
        return () -> listeners.remove(listener);
    }

    private static void report(Consumer<EntityTypeRegistered> listener, EntityType<?> type) {
        try {
            listener.accept(new EntityTypeRegistered(type));
        } catch (Throwable e) {
            UserFailures.log(Level.WARNING, "a listener failed on the registration of '" + type.name() + "'", e);
        }
    }

    private void add(EntityType<?> type, Consumer<EntityModel> first) {
        List<String> problems = new ArrayList<>();
        EntityModel model =
                new EntityModel(type, codecs, (code, where, what) -> problems.add(code + " " + where + ": " + what));
        if (models.containsKey(type.name())) {
            problems.add(DeploymentErrors.ENTITY_OPTIONS + " " + type.name()
                    + ": is already registered on this node. Use another name");
        }
        if (!problems.isEmpty()) {
            throw new DeploymentRejectedException(problems);
        }
        model.define(waiting.builds());
        first.accept(model);
        models.put(type.name(), model);
    }

    @Nullable
    EntityModel find(String type) {
        return models.get(type);
    }

    List<EntityModel> offering(Class<?> api) {
        return models.values().stream().filter(model -> model.offers(api)).toList();
    }

    /** Returns the number of entities that are in memory on this node. */
    AtomicInteger instances() {
        return instances;
    }

    TypeCodec<Object> stateCodec(Class<?> type) {
        TypeCodec<Object> known = stateCodecs.get(type);
        return known != null ? known : newStateCodec(type);
    }

    /**
     * Returns the {@code StoredPlace} for the saved states of an entity type, when they are read as the class {@code
     * type}.
     */
    StoredPlace statePlace(String entityType, Class<?> type) {
        TypeCodec<Object> codec = stateCodec(type);
        return statePlaces.computeIfAbsent(
                new StateClass(entityType, type), _ -> StoredPlace.of(stateOf(entityType), codec));
    }

    /** Returns the stored name of the place that holds the states of an entity type. */
    static String stateOf(String entityType) {
        return "the state of '" + entityType + "'";
    }

    private synchronized TypeCodec<Object> newStateCodec(Class<?> type) {
        return stateCodecs.computeIfAbsent(type, _ -> {
            TypeCodec<Object> codec = codecs.of(type, "the state " + type.getSimpleName());
            waiting.builds().define(codec.outlines());
            return codec;
        });
    }

    static ServiceException unknown(String node, String what) {
        return new ServiceException(
                ServiceCodes.ENTITY_CODE_ABSENT,
                ServiceException.Reason.MISUSE,
                "node '" + node + "' does not know " + what + ": deploy it on all nodes");
    }

    /** Returns the codecs of the state classes that this node has read or saved for an entity type. */
    List<TypeCodec<Object>> stateCodecs(String entityType) {
        return statePlaces.keySet().stream()
                .filter(each -> each.entityType.equals(entityType))
                .map(each -> stateCodec(each.type))
                .toList();
    }
}

package io.muster.service.entity.internal;

import io.muster.codec.TypeCodec;
import io.muster.codec.view.JsonValues;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.OnIdle;
import io.muster.service.entity.internal.inbox.Address;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.UserFailures;
import io.muster.service.internal.builds.Unreadable;
import java.lang.System.Logger.Level;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One entity in memory: its objects and its mailbox. The worker's lock guards the package-private fields. */
final class Activation {
    final ArrayDeque<Job> mailbox = new ArrayDeque<>();
    final Set<String> delivering = new HashSet<>();
    /** The best-effort calls from other entities that are queued or running in this entity, by call id. */
    final Map<String, Job> nested = new HashMap<>();

    final Set<Waiting> waits = new LinkedHashSet<>();
    /**
     * This entity's wait for another entity, if that wait timed out in the last failed delivery. The next delivery
     * resumes the wait, so the deadlock search counts it during the back-off too.
     */
    @Nullable
    Waiting resumedWait;

    int threads;
    int bestEffortRunning;
    int openStreams;
    boolean evicting;
    boolean mailboxFirst;
    long usedAt;

    /**
     * The monotonic time until which stored calls are held back, because this node could not read a call or the state.
     */
    @Nullable
    Long heldUntil;

    /** Why the last stored call could not read the state, and the monotonic time at which a call may try again. */
    record UnreadableState(Unreadable reason, long recheckAt) {}

    volatile @Nullable UnreadableState unreadableState;

    private final AtomicBoolean outdated = new AtomicBoolean();
    private final Address address;
    private final EntityModel model;
    private volatile List<String> latestSecrets = List.of();
    private volatile List<String> stateSecrets = List.of();
    private final AtomicReferenceArray<@Nullable Object> objects;

    /** A call that waits in the mailbox or runs on one of the entity's threads. */
    interface Job {
        void run() throws InterruptedException;

        /** Tells the caller, if any, that the job will not run. */
        default void refuse() {}

        /** Tells the caller that the job was removed at its request. */
        default void withdraw() {}
    }

    /**
     * A wait of this entity for another entity. {@code serving} is the id of the call that this entity is running
     * meanwhile, and may be empty.
     */
    record Waiting(String serving, NestedRequest.Wait on) {}

    Activation(Address address, EntityModel model) {
        this.address = address;
        this.model = model;
        this.objects = new AtomicReferenceArray<>(model.type().components().size());
    }

    Address address() {
        return address;
    }

    EntityModel model() {
        return model;
    }

    EntityType<?> type() {
        return model.type();
    }

    /** Notes a state that the code has read or saved. A failure may also quote the one that it has replaced. */
    void saw(TypeCodec<?> codec, Bytes state) {
        List<String> next = JsonValues.secrets(codec, state.array());
        if (!next.equals(latestSecrets)) {
            stateSecrets = Stream.concat(latestSecrets.stream(), next.stream()).toList();
            latestSecrets = next;
        }
    }

    /** Returns the sensitive values that the failure of a call may quote. */
    List<String> secrets(RpcMethod method, Bytes arguments) {
        return Stream.concat(JsonValues.secrets(method.arguments(), arguments.array()).stream(), stateSecrets.stream())
                .toList();
    }

    List<String> stateSecrets() {
        return stateSecrets;
    }

    boolean idle() {
        return threads == 0 && mailbox.isEmpty() && delivering.isEmpty() && openStreams == 0;
    }

    @Nullable
    Object invoke(RpcMethod method, Bytes arguments) throws Exception {
        return invoke(method, arguments, null);
    }

    /** Calls a method. The arguments are decoded here unless the caller has done so. */
    @Nullable
    Object invoke(RpcMethod method, Bytes arguments, @Nullable Object @Nullable [] decoded) throws Exception {
        if (outdated.getAndSet(false)) {
            reset();
        }
        Object target = object(method.component());
        @Nullable
        Object[] values = decoded != null ? decoded : method.arguments().decode(arguments.array());
        return EntityRun.<@Nullable Object>runMethod(() -> invoke(method.method(), target, values));
    }

    private static @Nullable Object invoke(Method method, Object target, @Nullable Object[] arguments)
            throws Exception {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            // An Error stays wrapped in the InvocationTargetException, so that it counts as a failure of the call.
            throw UserFailures.unlessCrash(Objects.requireNonNull(e.getCause())) instanceof Exception failure
                    ? failure
                    : e;
        }
    }

    /**
     * Returns the object of a component, creating it if necessary. No lock is held, because a factory may block. If
     * concurrent calls create two objects, one is disposed.
     */
    private Object object(int component) {
        Object known = objects.get(component);
        if (known != null) {
            return known;
        }
        Object made = Objects.requireNonNull(
                type().components().get(component).factory().apply(CurrentEntity.CONTEXT),
                "the factory of an entity returned null");
        Object other = objects.compareAndExchange(component, null, made);
        if (other != null) {
            dispose(made);
        }
        return other == null ? made : other;
    }

    /** Runs the {@link OnIdle} method of each object, and returns false if any of them has returned false. */
    boolean mayGo() throws Exception {
        boolean may = true;
        for (int i = 0; i < objects.length(); i++) {
            Object object = objects.get(i);
            Method hook = object == null
                    ? null
                    : IdleHooks.INSTANCE.get(object.getClass()).orElse(null);
            if (object != null && hook != null) {
                may &= !Objects.equals(invoke(hook, object, new Object[0]), false);
            }
        }
        return may;
    }

    /** Makes the next call dispose of the objects and create new ones. */
    void outdate() {
        outdated.set(true);
    }

    /** Disposes of the objects; the next call creates new ones. */
    void reset() {
        for (int i = 0; i < objects.length(); i++) {
            Object object = objects.getAndSet(i, null);
            if (object != null) {
                dispose(object);
            }
        }
    }

    private void dispose(Object object) {
        try {
            type().container().dispose(object);
        } catch (Throwable e) {
            UserFailures.log(Level.WARNING, address + " failed while it was closed", e, stateSecrets);
        }
    }

    private static final class IdleHooks extends ClassValue<Optional<Method>> {
        static final IdleHooks INSTANCE = new IdleHooks();

        @Override
        protected Optional<Method> computeValue(Class<?> type) {
            Stream<Method> ofClasses = Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                    .flatMap(owner -> Stream.of(owner.getDeclaredMethods()));
            return Stream.concat(
                            ofClasses,
                            Stream.of(type.getMethods())
                                    .filter(method -> method.isDefault() && method.getParameterCount() == 0))
                    .filter(method -> method.isAnnotationPresent(OnIdle.class) && method.trySetAccessible())
                    .findFirst();
        }
    }
}

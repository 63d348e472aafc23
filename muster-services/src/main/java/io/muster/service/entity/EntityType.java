package io.muster.service.entity;

import io.muster.service.internal.Names;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The immutable definition of a type of entities, for programs without CDI.
 *
 * @param <T> the interface with the {@link Rpc} methods
 */
public final class EntityType<T> {
    private static final int LIMIT_MAX = 10_000;

    private final Builder<T> settings;

    /**
     * One of the objects that make up each entity: its main instance, or an RPC group.
     *
     * @param interfaces the interfaces whose calls it receives
     * @param factory creates it, before its first call
     */
    public record Component(List<Class<?>> interfaces, Function<EntityContext, ?> factory) {
        /** Copies the interfaces. */
        public Component {
            interfaces = List.copyOf(interfaces);
        }
    }

    /** Integrates entities with a container, such as CDI. All methods may be called on any thread. */
    public interface Container {
        /**
         * Runs user code, for example in a request context.
         *
         * @param <R> the result type
         * @param code the code
         * @return its result
         * @throws Exception what the code throws
         */
        default <R> R run(Callable<R> code) throws Exception {
            return code.call();
        }

        /**
         * Disposes of an object that a factory has created. By default an {@link AutoCloseable} is closed.
         *
         * @param instance the object
         * @throws Exception if that fails, which is logged
         */
        default void dispose(Object instance) throws Exception {
            if (instance instanceof AutoCloseable closeable) {
                closeable.close();
            }
        }
    }

    private EntityType(Builder<T> settings) {
        this.settings = settings;
    }

    /**
     * Starts a definition.
     *
     * @param <T> the interface
     * @param name the stored name of the type: 1 to 100 letters, digits, dots, hyphens and underscores
     * @param api the interface with the {@link Rpc} methods
     * @param factory creates the instance of one entity
     * @param further other interfaces with {@link Rpc} methods that the instance implements
     * @return the builder
     */
    public static <T> Builder<T> builder(
            String name, Class<T> api, Function<EntityContext, ? extends T> factory, Class<?>... further) {
        if (!name.matches("[\\p{L}\\p{N}._-]{1,100}")) {
            throw new IllegalArgumentException(
                    "'" + Names.shown(name, 40) + "' is not a name for an entity type: use 1 to 100 letters,"
                            + " digits, dots, hyphens and underscores");
        }
        Builder<T> builder = new Builder<>(name, api);
        builder.components.add(new Component(
                Stream.concat(Stream.<Class<?>>of(api), Stream.of(further)).toList(), factory));
        return builder;
    }

    /** {@return a builder that starts from this definition} */
    public Builder<T> toBuilder() {
        return settings.copy();
    }

    /** {@return the stored name} */
    public String name() {
        return settings.name;
    }

    /** {@return the main interface} */
    public Class<T> api() {
        return settings.api;
    }

    /** {@return the entity's own object, followed by its RPC groups} */
    public List<Component> components() {
        return List.copyOf(settings.components);
    }

    /** {@return the name of the shard group} */
    public String shardGroup() {
        return settings.shardGroup;
    }

    /** {@return the resolver that may give single entities another shard group} */
    public ShardGroupResolver shardGroupResolver() {
        return settings.resolver;
    }

    /** {@return how long an instance stays in memory without a call} */
    public Duration maxIdle() {
        return settings.maxIdle;
    }

    /** {@return the most best-effort calls that run or wait for one entity} */
    public int mailbox() {
        return settings.mailbox;
    }

    /** {@return the most calls that run at once in one entity} */
    public int concurrency() {
        return settings.concurrency;
    }

    /** {@return the number of failed deliveries after which a call is a dead letter} */
    public int maxDeliveries() {
        return settings.maxDeliveries;
    }

    /** {@return the container} */
    public Container container() {
        return settings.container;
    }

    /** {@return the classes that give the type arguments of generic interfaces} */
    public List<Class<?>> classes() {
        return settings.classes;
    }

    /**
     * Builds an {@link EntityType}. A value out of range throws {@link IllegalArgumentException}.
     *
     * @param <T> the interface with the {@link Rpc} methods
     */
    public static final class Builder<T> {
        private final String name;
        private final Class<T> api;
        private final List<Component> components = new ArrayList<>();
        private List<Class<?>> classes = List.of();
        private String shardGroup = "default";
        private ShardGroupResolver resolver = ShardGroupResolver.NONE;
        private Duration maxIdle = Duration.ofSeconds(60);
        private int mailbox = 100;
        private int concurrency = 1;
        private int maxDeliveries = 10;
        private Container container = new Container() {};

        private Builder(String name, Class<T> api) {
            this.name = name;
            this.api = api;
        }

        /**
         * Adds an RPC group: a further object of each entity, which receives the calls of its own interfaces.
         *
         * @param factory creates its object for one entity
         * @param interfaces the interfaces with {@link Rpc} methods that the object implements
         * @return this builder
         */
        public Builder<T> group(Function<EntityContext, ?> factory, Class<?>... interfaces) {
            components.add(new Component(List.of(interfaces), factory));
            return this;
        }

        /**
         * Sets the shard group, which must not change once entities have state or messages.
         *
         * @param group its name
         * @return this builder
         */
        public Builder<T> shardGroup(String group) {
            shardGroup = group;
            return this;
        }

        /**
         * Sets the resolver that picks the shard group for each id.
         *
         * @param value the same function on all nodes
         * @return this builder
         */
        public Builder<T> shardGroupResolver(ShardGroupResolver value) {
            resolver = Objects.requireNonNull(value, "resolver");
            return this;
        }

        /**
         * Sets how long an instance stays in memory without a call.
         *
         * @param time zero or more; 60 seconds by default
         * @return this builder
         */
        public Builder<T> maxIdle(Duration time) {
            if (time.isNegative()) {
                throw new IllegalArgumentException("maxIdle = " + time + ": use zero or more");
            }
            maxIdle = time;
            return this;
        }

        /**
         * Sets the most best-effort calls that run or wait for one entity.
         *
         * @param calls 1 to 10,000; 100 by default
         * @return this builder
         */
        public Builder<T> mailbox(int calls) {
            mailbox = checked("mailbox", calls);
            return this;
        }

        /**
         * Sets the most calls that run at once in one entity. Above 1 the entity cannot save.
         *
         * @param calls 1 to 10,000, or 0 for the maximum; 1 by default
         * @return this builder
         */
        public Builder<T> concurrency(int calls) {
            concurrency = calls == 0 ? LIMIT_MAX : checked("concurrency", calls);
            return this;
        }

        /**
         * Sets the number of failed deliveries after which a call is a dead letter.
         *
         * @param deliveries 1 to 10,000; 10 by default
         * @return this builder
         */
        public Builder<T> maxDeliveries(int deliveries) {
            maxDeliveries = checked("maxDeliveries", deliveries);
            return this;
        }

        /**
         * Sets the container.
         *
         * @param value the container
         * @return this builder
         */
        public Builder<T> container(Container value) {
            container = value;
            return this;
        }

        /**
         * Names the classes of the entity's objects. A generic interface needs this, unless a subinterface names its
         * type arguments.
         *
         * @param implementations the classes that implement the entity's interfaces
         * @return this builder
         */
        public Builder<T> classes(Class<?>... implementations) {
            classes = List.of(implementations);
            return this;
        }

        private static int checked(String what, int value) {
            if (value < 1 || value > LIMIT_MAX) {
                throw new IllegalArgumentException(what + " = " + value + ": use 1 to " + LIMIT_MAX);
            }
            return value;
        }

        /** {@return the definition} */
        public EntityType<T> build() {
            return new EntityType<>(copy());
        }

        private Builder<T> copy() {
            Builder<T> copy = new Builder<>(name, api)
                    .shardGroup(shardGroup)
                    .maxIdle(maxIdle)
                    .mailbox(mailbox)
                    .concurrency(concurrency)
                    .maxDeliveries(maxDeliveries)
                    .container(container);
            copy.classes = classes;
            copy.resolver = resolver;
            copy.components.addAll(components);
            return copy;
        }
    }
}

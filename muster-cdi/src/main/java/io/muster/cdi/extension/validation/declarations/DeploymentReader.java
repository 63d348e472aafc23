package io.muster.cdi.extension.validation.declarations;

import io.muster.ConfigKeys;
import io.muster.Consistency;
import io.muster.MusterConfig;
import io.muster.bytecode.Classes;
import io.muster.cdi.Replicated;
import io.muster.cdi.extension.model.BatchHook;
import io.muster.cdi.extension.model.BeanKeys;
import io.muster.cdi.extension.model.BeanMethod;
import io.muster.cdi.extension.model.CdiKeys;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Deployment;
import io.muster.cdi.extension.model.DirectMethod;
import io.muster.cdi.extension.model.LaunchDefaults;
import io.muster.cdi.extension.model.Migration;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.cdi.extension.model.Roles;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.model.SnapshotMethods;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.model.WriteAnnotations;
import io.muster.cdi.extension.validation.flow.CodeWalk;
import io.muster.codec.Codecs;
import io.muster.codec.TypeCodec;
import io.muster.codec.state.ObjectState;
import io.muster.codes.ConfigCodes;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.DeploymentWarnings;
import io.muster.config.FinalFields;
import io.muster.release.ReleaseKey;
import jakarta.enterprise.inject.Specializes;
import jakarta.enterprise.inject.spi.AnnotatedField;
import jakarta.enterprise.inject.spi.AnnotatedType;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.inject.Inject;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigValue;
import org.jspecify.annotations.Nullable;

/**
 * Validates the replicated classes and the configuration, as far as that needs no bean resolution. Used once, by the
 * deploying thread.
 */
public final class DeploymentReader {
    private final BeanManager container;
    private final Config source;
    private final Problems problems;
    private Codecs codecs = new Codecs();
    private final CodeWalk code = new CodeWalk();

    /** The reads that other classes are expected to call, as opposed to helpers and observers. */
    private final Set<Method> declaredReads = new HashSet<>();

    private boolean configured;
    private boolean releases;
    private boolean client;
    private @Nullable Deployment model;

    public DeploymentReader(BeanManager container, Config source, Problems problems) {
        this.container = container;
        this.source = source;
        this.problems = problems;
    }

    /**
     * Validates the configuration and all classes.
     *
     * @param types the replicated classes
     * @param bystanders other classes of the application: subclasses of replicated ones, and classes with writes
     * @return empty if there are problems that stop the deployment
     */
    public Optional<Deployment> read(Collection<AnnotatedType<?>> types, Collection<AnnotatedType<?>> bystanders) {
        // Comes first, because the codecs would report each class with a final field as closed to reflection.
        FinalFields.requireSettable(MethodHandles.lookup());
        types.forEach(type -> problems.places().add(type.getJavaClass()));
        bystanders.forEach(type -> problems.places().add(type.getJavaClass()));
        Set<String> names = names();
        MusterConfig.Reading reading = readConfig(names);
        problems.add(reading);
        configured = reading.config().isPresent();
        reading.config().ifPresent(Codecs::configure);
        // If the configuration is invalid, assume that releases are on, so that migrations are not reported too.
        client = reading.config().filter(MusterConfig::client).isPresent();
        releases =
                reading.config().map(config -> ReleaseKey.of(config).enabled()).orElse(true);
        BeanKeys.Source beanKeys = BeanKeys.Source.of(names, this::value);
        Consistency level =
                reading.config().map(config -> config.calls().readDefault()).orElse(Consistency.LINEARIZABLE);
        reading.config().ifPresent(problems::configure);
        reading.config().map(CdiKeys::onlyWarns).ifPresent(Codecs::acceptJpaEntities);
        Set<Class<?>> replicated = new HashSet<>();
        types.forEach(type -> replicated.add(type.getJavaClass()));
        codecs = codecs.forBeans(replicated);
        Map<AnnotatedType<?>, StateReader> valid = new LinkedHashMap<>();
        for (AnnotatedType<?> type : types) {
            if (new ClassCheck(type, container, problems).run(replicated)) {
                StateReader state = new StateReader(type, container, code, codecs, problems);
                valid.put(type, state);
            }
        }
        List<ReplicatedBean<?>> beans = new ArrayList<>();
        valid.forEach((type, state) -> beans.add(bean(type, state, replicated, beanKeys, level)));
        beans.sort(Comparator.<ReplicatedBean<?>, String>comparing(ReplicatedBean::group)
                .thenComparing(ReplicatedBean::name)
                .thenComparing(bean -> bean.javaClass().getName()));
        checkNames(beans);
        checkGroups(beans);
        beans.forEach(this::checkEntities);
        beans.forEach(this::checkHolders);
        if (client) {
            beans.forEach(this::checkClient);
        } else if (releases && reading.config().isPresent()) {
            beans.forEach(this::checkStandby);
        }
        beanKeys.checkBeans(types.stream().map(DeploymentReader::name).toList(), problems);
        checkBystanders(bystanders, types, replicated);
        model = new Deployment(reading.config().orElseGet(DeploymentReader::defaults), beans);
        return problems.rejection().isPresent() ? Optional.empty() : Optional.of(model);
    }

    /**
     * Returns what {@link #read} has found, even with errors, so that other checks can report their problems too. An
     * invalid configuration is replaced by defaults.
     */
    public Deployment model() {
        return Objects.requireNonNull(model, "nothing has been read");
    }

    /** Returns whether the configuration of the {@link #model} is the application's own. */
    public boolean isConfigured() {
        return configured;
    }

    private static MusterConfig defaults() {
        Map<String, String> keys = Map.of(ConfigKeys.PRESET.name(), "testing");
        return MusterConfig.read(keys::get, keys.keySet()).orThrow();
    }

    private void checkBystanders(
            Collection<AnnotatedType<?>> bystanders, Collection<AnnotatedType<?>> types, Set<Class<?>> replicated) {
        for (AnnotatedType<?> other : bystanders) {
            if (!replicated.contains(other.getJavaClass())) {
                checkBystander(other, types);
                checkLocalWrites(other, replicated);
            }
        }
    }

    private MusterConfig.Reading readConfig(Set<String> names) {
        Map<String, String> defaults = LaunchDefaults.current(source);
        ListSources lists = new ListSources(source, names);
        return MusterConfig.read(
                key -> lists.isReplaced(key)
                        ? null
                        : Optional.ofNullable(value(key)).orElse(defaults.get(key)),
                names.stream().filter(name -> !lists.isReplaced(name)).toList());
    }

    /**
     * Returns the names that are set. Leaves out the dotted spellings that some sources list for environment variables,
     * because a platform's variable such as {@code MUSTER_SERVICE_HOST} is not a key.
     */
    private Set<String> names() {
        Set<String> names = new TreeSet<>();
        source.getPropertyNames().forEach(names::add);
        names.removeIf(name -> {
            String variable = name.replaceAll("[^a-zA-Z0-9]", "_").toUpperCase(Locale.ROOT);
            return name.startsWith("muster.")
                    && !isNamedKey(name)
                    && (names.contains(variable) || System.getenv(variable) != null);
        });
        return names;
    }

    /**
     * Returns whether a name is a configuration key that contains the name of a queue, shard group, entity or bean.
     * Such a key is found only by listing the keys. An environment variable loses the case of a bean's name, so it can
     * only override a bean key that another source lists.
     */
    private static boolean isNamedKey(String name) {
        return ConfigKeys.known(name)
                && (name.startsWith("muster.queue.")
                        || name.startsWith("muster.shard-group.")
                        || name.startsWith("muster.entity.")
                        || (name.startsWith("muster.bean.") && !name.equals(name.toLowerCase(Locale.ROOT))));
    }

    private @Nullable String value(String key) {
        try {
            // Empty text counts as not set, as everywhere in MicroProfile Config.
            Optional<String> value = source.getOptionalValue(key, String.class);
            if (value.isEmpty()) {
                checkExpression(key, source.getConfigValue(key));
            }
            return value.orElse(null);
        } catch (NoSuchElementException | IllegalArgumentException e) {
            problems.error(
                    ConfigCodes.BAD_VALUE, key, "has a value that the configuration cannot give: " + e.getMessage());
            return null;
        }
    }

    /**
     * Reports a property expression that cannot be resolved. Otherwise the key would count as unset, and a node without
     * its peers would form a separate cluster.
     */
    private void checkExpression(String key, @Nullable ConfigValue known) {
        String raw = known == null ? null : known.getRawValue();
        if (known != null && raw != null && raw.contains("${") && known.getValue() == null) {
            problems.error(
                    ConfigCodes.BAD_VALUE,
                    key,
                    "is '" + raw + "', but a property that it refers to is not set. Set it, or write a default:"
                            + " ${name:default}");
        }
    }

    static String name(AnnotatedType<?> type) {
        String name = Stereotypes.replicated(type).getFirst().value();
        return name.isEmpty() ? type.getJavaClass().getSimpleName() : name;
    }

    private static String annotation(AnnotatedType<?> type, String name) {
        return Stereotypes.text(Stereotypes.replicated(type).getFirst(), name);
    }

    private <T> ReplicatedBean<T> bean(
            AnnotatedType<T> type,
            StateReader fields,
            Set<Class<?>> replicated,
            BeanKeys.Source beanKeys,
            Consistency fallback) {
        Replicated annotation = Stereotypes.replicated(type).getFirst();
        Class<T> javaClass = type.getJavaClass();
        BeanKeys keys = new BeanKeys(name(type), beanKeys, problems);
        Set<Field> injected = fields.injected();
        InstanceUse instance = new InstanceUse(javaClass, code, injected, replicated);
        MethodTable table = new MethodTable(type, instance::isStateless, problems);
        new RoleCheck(javaClass, table, instance, problems).run();
        CodeCheck check = new CodeCheck(javaClass, table, code, injected, replicated, problems);
        check.reads();
        Consistency level =
                annotation.read().length == 0 ? fallback : annotation.read()[0];
        if (annotation.read().length > 1) {
            problems.error(
                    DeploymentErrors.SEVERAL_LEVELS,
                    javaClass.getSimpleName(),
                    "specifies several consistency levels for its reads. Specify one");
        }
        Map<ReplicatedBean.Signature, BeanMethod> methods =
                new MethodReader(javaClass, table, codecs, keys, replicated, problems).read(level, check.exceptions());
        MethodReader trial = new MethodReader(javaClass, table, codecs, keys, replicated, new Problems());
        keys.checkUnused();
        ObjectState state = fields.read(table.writes().values());
        HookReader hooks = new HookReader(javaClass, table, problems);
        SnapshotMethods own = hooks.snapshots();

        if (client) {
            check.publishedEvents();
        }
        BatchHook hook = hooks.batchHook(check, fields, configured && releases && !client);
        List<Migration> migrations = hooks.migrations(releases);
        table.reads().values().stream()
                .filter(read -> Roles.event(read).isEmpty() && !table.isCollaboratorAccessor("set", read))
                .forEach(declaredReads::add);
        Map<ReplicatedBean.Signature, DirectMethod> direct = new DirectMethodReader(
                        table,
                        instance,
                        method -> !check.changes(method).isEmpty()
                                || !fields.changes(method, table.where(method)).isEmpty(),
                        method -> trial.read(method, level, List.of()))
                .read(methods);
        return new ReplicatedBean<>(
                type,
                name(type),
                annotation.group(),
                methods,
                direct,
                state,
                new ReplicatedBean.Hooks(own, hook, migrations));
    }

    /** Reports a library's class that can hold any object, because no check sees what the library puts there. */
    private void checkHolders(ReplicatedBean<?> bean) {
        String root = Classes.rootPackage(bean.javaClass().getPackageName());
        bean.state()
                .fields()
                .forEach(field -> field.holdersOfAnyObject().stream()
                        .filter(type -> !Classes.sameApplication(type, bean.javaClass())
                                && !Classes.rootPackage(type.getPackageName()).equals(root))
                        .findFirst()
                        .ifPresent(type -> problems.warning(
                                DeploymentWarnings.VALUE_NOT_STORABLE,
                                field.id(),
                                "holds " + type.getName()
                                        + " of a library, which can contain objects that no snapshot can"
                                        + " store. Keep its text in a String, or use a JsonObject of JSON-P, a"
                                        + " JsonNode of Jackson, or a record")));
    }

    private void checkEntities(ReplicatedBean<?> bean) {
        BiConsumer<String, TypeCodec<?>> check = (where, codec) -> Codecs.jpaEntities(codec)
                .forEach(text -> problems.report(Severity.HAZARD, DeploymentWarnings.JPA_ENTITY, where, text));
        bean.state().fields().forEach(field -> check.accept(field.id(), field.codec()));
        for (BeanMethod method : bean.methods()) {
            if (method instanceof BeanMethod.WriteMethod write) {
                write.arguments().codecs().forEach(codec -> check.accept(write.where(), codec));
            }
            Optional.ofNullable(method.result()).ifPresent(codec -> check.accept(method.where(), codec));
        }
    }

    /** Warns of the parts of a bean that are limited while this node is on standby. */
    private void checkStandby(ReplicatedBean<?> bean) {
        for (BeanMethod method : bean.methods()) {
            if (method instanceof BeanMethod.ReadMethod read
                    && read.arguments() == null
                    && declaredReads.contains(read.invoker().method())) {
                problems.warning(
                        DeploymentWarnings.ARGUMENT_NOT_SENDABLE,
                        read.where(),
                        "takes an argument that cannot be sent to another node. During a rollout it"
                                + " runs on a copy of the state, and fails if that exceeds 4 MiB. Pass values"
                                + " instead, such as a record for a lambda or a List for an Iterable");
            }
        }
    }

    /** Reports the parts of a bean that need a replica, which a client lacks. */
    private void checkClient(ReplicatedBean<?> bean) {
        for (BeanMethod method : bean.methods()) {
            if (method instanceof BeanMethod.ReadMethod read
                    && read.arguments() == null
                    && declaredReads.contains(read.invoker().method())) {
                problems.error(
                        DeploymentErrors.ARGUMENT_ON_CLIENT,
                        read.where(),
                        "takes an argument that cannot be sent to another node, and a client sends every read to a"
                                + " member. Pass values instead, or run this node as a member");
            } else if (method instanceof BeanMethod.WriteMethod write && !write.forward()) {
                problems.warning(
                        DeploymentWarnings.MEMBER_FEATURE_ON_CLIENT,
                        write.where(),
                        "has forward = false, and a client never leads, so every call here fails with"
                                + " NotLeaderException. Remove forward = false, or call it only on the leader");
            }
        }
        BatchHook hook = bean.batchHook();
        if (hook != null) {
            problems.warning(
                    DeploymentWarnings.MEMBER_FEATURE_ON_CLIENT,
                    hook.where(),
                    "is an @ApplyBatch, which runs only on members. On a client, read the bean instead of a store"
                            + " that this method fills");
        }
    }

    private void checkNames(List<ReplicatedBean<?>> beans) {
        Map<String, ReplicatedBean<?>> names = new HashMap<>();
        for (ReplicatedBean<?> bean : beans) {
            ReplicatedBean<?> other = names.putIfAbsent(bean.group() + "/" + bean.name(), bean);
            if (other != null) {
                problems.error(
                        DeploymentErrors.DUPLICATE_BEAN_NAME,
                        bean.javaClass().getSimpleName(),
                        "has the name " + bean.name() + " of "
                                + other.javaClass().getName() + " in group " + bean.group()
                                + ". Annotate the class with " + annotation(bean.type(), "NewName")
                                + ". If it has stored data, rename the other bean instead");
            }
        }
    }

    /** Reports dependencies between beans of different groups, whose entries have no common order. */
    private void checkGroups(List<ReplicatedBean<?>> beans) {
        Map<Class<?>, ReplicatedBean<?>> byClass = new HashMap<>();
        beans.forEach(bean -> byClass.put(bean.javaClass(), bean));
        for (ReplicatedBean<?> bean : beans) {
            for (AnnotatedField<?> field : bean.type().getFields()) {
                ReplicatedBean<?> other = byClass.get(field.getJavaMember().getType());
                if (field.isAnnotationPresent(Inject.class)
                        && other != null
                        && !other.group().equals(bean.group())) {
                    problems.error(
                            DeploymentErrors.OTHER_GROUP,
                            bean.javaClass().getSimpleName() + "."
                                    + field.getJavaMember().getName(),
                            "injects " + other.javaClass().getSimpleName() + " of group " + other.group()
                                    + " into a bean of group " + bean.group()
                                    + ": such calls are neither atomic nor deterministic. Remove the injection,"
                                    + " and call both beans from one that is not replicated");
                }
            }
        }
    }

    /** Warns of a class whose writes are local, for example because {@code @Write} replaced its last annotation. */
    private void checkLocalWrites(AnnotatedType<?> other, Set<Class<?>> replicated) {
        Class<?> javaClass = other.getJavaClass();
        if (WriteAnnotations.hasWriteMethod(other)
                && replicated.stream()
                        .noneMatch(type -> javaClass.isAssignableFrom(type) || type.isAssignableFrom(javaClass))) {
            problems.warning(
                    DeploymentWarnings.WRITE_NOT_REPLICATED,
                    javaClass.getSimpleName(),
                    "has a @Write method but is not a replicated bean, so its state is local. Add @Replicated to the"
                            + " class or the method");
        }
    }

    private void checkBystander(AnnotatedType<?> other, Collection<AnnotatedType<?>> types) {
        String where = other.getJavaClass().getSimpleName();
        Optional<AnnotatedType<?>> parent = ClassMembers.hierarchy(other.getJavaClass())
                .flatMap(at -> types.stream().filter(type -> type.getJavaClass() == at))
                .findFirst();
        if (parent.isPresent() && other.isAnnotationPresent(Specializes.class)) {
            problems.error(DeploymentErrors.DECORATED, where, ClassCheck.SPECIALIZES);
        } else if (parent.isPresent()) {
            problems.error(
                    DeploymentErrors.SUBCLASS_IS_BEAN,
                    where,
                    "is a separate bean that extends the replicated class "
                            + parent.get().getJavaClass().getSimpleName()
                            + ", so its state would be local. Annotate it with " + annotation(parent.get(), "")
                            + ", or with @Vetoed if it is not meant to be a bean");
        }
    }
}

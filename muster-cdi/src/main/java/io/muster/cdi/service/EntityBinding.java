package io.muster.cdi.service;

import io.muster.MusterConfig;
import io.muster.ServiceException;
import io.muster.cdi.ClusterEntity;
import io.muster.cdi.Replicated;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.InjectionSite;
import io.muster.cdi.extension.model.Overrides;
import io.muster.cdi.extension.model.Problems;
import io.muster.codec.Codecs;
import io.muster.codec.type.TypeVariables;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.DeploymentWarnings;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.entity.ClusterEntities;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.EntityTypeRegistered;
import io.muster.service.entity.OnIdle;
import io.muster.service.entity.Rpc;
import io.muster.service.entity.ShardGroupResolver;
import io.muster.service.entity.internal.EntityModel;
import io.muster.service.entity.internal.EntityOverrides;
import io.muster.service.internal.builds.StoredName.Kind;
import io.muster.service.sharding.internal.ShardLayout;
import jakarta.enterprise.context.NormalScope;
import jakarta.enterprise.event.Event;
import jakarta.inject.Singleton;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds, checks and registers {@link ClusterEntity} beans. */
final class EntityBinding implements ServiceBinding {
    private final EntityBeans objects = new EntityBeans();
    private final Set<Class<?>> beans = new LinkedHashSet<>();
    private final List<InjectionSite> clients = new ArrayList<>();
    private final Map<String, Found> types = new TreeMap<>();

    private record Found(Class<?> bean, EntityType<?> type, EntityModel model) {}

    /** Returns the class of the {@code T} of {@code Entities<T>}, or null if it is a variable or a wildcard. */
    static @Nullable Class<?> apiOf(Type type) {
        Type api = type instanceof ParameterizedType generic ? generic.getActualTypeArguments()[0] : null;
        return api instanceof Class<?> || api instanceof ParameterizedType ? TypeVariables.erasure(api) : null;
    }

    @Override
    public void inspect(InjectionSite site, Inspection inspection) {
        if (site.rawType() == Entities.class) {
            clients.add(site);
        } else if (site.rawType() == ClusterEntities.class) {
            inspection.enable(Service.ENTITIES);
        } else if (site.rawType().isAnnotationPresent(ClusterEntity.class)) {
            inspection
                    .problems()
                    .error(
                            DeploymentErrors.ENTITY_INJECTION,
                            site.where(),
                            "injects the entity " + site.rawType().getSimpleName()
                                    + " as a plain bean. Inject Entities of its interface instead");
        }
    }

    @Override
    public void inspect(Class<?> bean, Inspection inspection) {
        beans.add(bean);
    }

    @Override
    public void finish(Inspection inspection) {
        Set<Class<?>> members = new HashSet<>();
        for (Class<?> bean : beans) {
            ClusterEntity entity = bean.getAnnotation(ClusterEntity.class);
            if (entity != null) {
                inspection.enable(Service.ENTITIES);
                members.add(bean);
                members.addAll(List.of(entity.groups()));
                entity(bean, entity, inspection);
            }
        }
        beans.forEach(bean -> checkMethods(bean, members.contains(bean), inspection.problems()));
        clients.forEach(site -> checkClient(site, inspection.problems()));
        // Only warn, because the application may register the entity type at run time.
        for (String key : new EntityOverrides(inspection.config()).unusedKeys(types.keySet())) {
            inspection
                    .problems()
                    .warning(
                            DeploymentWarnings.UNKNOWN_ENTITY_PROPERTY,
                            key,
                            "names no @ClusterEntity. Use one of " + types.keySet());
        }
    }

    private static List<Class<?>> apis(Class<?> bean) {
        return ClassMembers.hierarchy(bean)
                .<Class<?>>flatMap(owner -> Stream.of(owner.getInterfaces()))
                .filter(EntityModel::isApi)
                .distinct()
                .toList();
    }

    private void entity(Class<?> bean, ClusterEntity entity, Inspection inspection) {
        Problems problems = inspection.problems();
        String where = bean.getSimpleName();
        List<Class<?>> members = Stream.concat(Stream.<Class<?>>of(bean), Stream.of(entity.groups()))
                .toList();
        for (Class<?> member : members) {
            if (apis(member).isEmpty() || !beans.contains(member)) {
                problems.error(
                        DeploymentErrors.NO_RPC_INTERFACE,
                        member.getSimpleName(),
                        "cannot be called as a part of " + where
                                + ". Make it a bean that implements an interface with @Rpc methods");
                return;
            }
        }
        if (Stream.of(bean.getAnnotations()).map(Annotation::annotationType).anyMatch(EntityBinding::sharesInstances)) {
            problems.error(
                    DeploymentErrors.ENTITY_SCOPE,
                    where,
                    "would share one instance among all entities. Remove its scope or @Replicated");
        }
        try {
            EntityType<?> type = define(bean, apis(bean).getFirst(), entity, inspection);
            new EntityOverrides(inspection.config()).apply(type, new ShardLayout(inspection.config()));
            EntityModel model = new EntityModel(type, new Codecs(), problems::error);
            model.sqlMethods().forEach(method -> checkSql(method, members, inspection));
            inspection.names().add(Kind.ENTITY, bean, entity.name());
            members.forEach(member -> addMethodNames(type.name(), member, inspection.names()));
            Found other = types.putIfAbsent(type.name(), new Found(bean, type, model));
            if (other != null) {
                problems.error(
                        DeploymentErrors.ENTITY_OPTIONS,
                        bean.getName(),
                        "has the name '" + type.name() + "' of " + other.bean().getName() + ". Set another name");
            }
        } catch (IllegalArgumentException | ServiceException e) {
            problems.error(DeploymentErrors.ENTITY_OPTIONS, where, String.valueOf(e.getMessage()));
        }
    }

    private static void addMethodNames(String entity, Class<?> bean, DeclaredNames names) {
        for (Method method : apis(bean).stream()
                .flatMap(api -> Stream.of(api.getMethods()))
                .sorted(Comparator.comparing(Method::toString))
                .toList()) {
            Rpc rpc = method.getAnnotation(Rpc.class);
            if (rpc != null) {
                String name = rpc.name().isEmpty() ? method.getName() : rpc.name();
                String where = method.getDeclaringClass().getSimpleName() + "." + method.getName();
                names.add(
                        Kind.ENTITY_METHOD,
                        entity,
                        name,
                        rpc.persisted() && rpc.name().isEmpty(),
                        bean,
                        where);
            }
        }
    }

    private static boolean sharesInstances(Class<? extends Annotation> annotation) {
        return annotation.isAnnotationPresent(NormalScope.class)
                || annotation == Singleton.class
                || annotation == Replicated.class;
    }

    private <T> EntityType<T> define(Class<?> bean, Class<T> api, ClusterEntity entity, Inspection inspection) {
        Class<?>[] further = apis(bean).stream().skip(1).toArray(Class<?>[]::new);
        EntityType.Builder<T> builder = EntityType.builder(
                        entity.name().isEmpty() ? bean.getSimpleName() : entity.name(),
                        api,
                        _ -> api.cast(objects.create(bean)),
                        further)
                .shardGroup(inspection.expand(entity.shardGroup()))
                .maxIdle(MusterConfig.duration(inspection.expand(entity.maxIdle())))
                .mailbox(entity.mailbox())
                .concurrency(entity.concurrency())
                .maxDeliveries(entity.maxDeliveries())
                .classes(Stream.concat(Stream.of(bean), Stream.of(entity.groups()))
                        .toArray(Class<?>[]::new))
                .container(objects);
        for (Class<?> group : entity.groups()) {
            builder.group(_ -> objects.create(group), apis(group).toArray(Class<?>[]::new));
        }
        return builder.build();
    }

    private static void checkSql(Method declared, List<Class<?>> members, Inspection inspection) {
        for (Class<?> member : members) {
            if (declared.getDeclaringClass().isAssignableFrom(member)) {
                Method implemented = new Overrides(member).implementation(declared);
                SqlBinding.check(member, implemented, DeploymentErrors.ENTITY_SQL, inspection);
            }
        }
    }

    private static void checkMethods(Class<?> bean, boolean member, Problems problems) {
        int hooks = 0;
        for (Method method : ClassMembers.methods(bean)) {
            String where = bean.getSimpleName() + "." + method.getName();
            if (method.isAnnotationPresent(Rpc.class)) {
                problems.error(
                        DeploymentErrors.RPC_MISPLACED,
                        where,
                        "has @Rpc, which has no effect in a class. Put it on the method of an interface");
            }
            if (!method.isAnnotationPresent(OnIdle.class)) {
                continue;
            }
            hooks++;
            if (!member
                    || hooks > 1
                    || method.getParameterCount() > 0
                    || Modifier.isStatic(method.getModifiers())
                    || (method.getReturnType() != void.class && method.getReturnType() != boolean.class)) {
                problems.error(
                        DeploymentErrors.IDLE_METHOD,
                        where,
                        "cannot be the @OnIdle method. Use one instance method of an entity, without"
                                + " parameters, that returns boolean or void");
            }
        }
    }

    private void checkClient(InjectionSite site, Problems problems) {
        Class<?> api = apiOf(site.type());
        List<String> offering = types.values().stream()
                .filter(found -> api != null && found.model().offers(api))
                .map(found -> found.type().name())
                .toList();
        if (offering.size() != 1) {
            problems.error(
                    DeploymentErrors.ENTITY_INJECTION,
                    site.where(),
                    offering.isEmpty()
                            ? "injects " + site.type().getTypeName()
                                    + ", but no @ClusterEntity implements that interface. Declare one"
                            : "injects an interface of all of " + offering
                                    + ". Inject ClusterEntities and name the type, or use ref(id).as(...)");
        }
    }

    @Override
    public Stream<String> workOfMembers() {
        return types.keySet().stream().map(name -> "entity " + name);
    }

    @Override
    public void prepare(Services services, BeanAccess access) {
        objects.use(access);
        for (Found found : types.values()) {
            ShardGroupResolver resolver = access.get(ApplicationBeans.class).resolver();
            services.entities()
                    .register(found.type().toBuilder()
                            .shardGroupResolver(resolver)
                            .build());
        }
    }

    @Override
    public void start(Services services, BeanAccess access) {
        if (services.runs(Service.ENTITIES)) {
            Event<EntityTypeRegistered> events = access.container().getEvent().select(EntityTypeRegistered.class);
            services.entities().onRegistration(registered -> {
                var _ = events.fireAsync(registered);
                events.fire(registered);
            });
        }
    }
}

package io.muster.cdi.extension.validation.declarations;

import io.muster.cdi.Activity;
import io.muster.cdi.ClusterEntity;
import io.muster.cdi.Job;
import io.muster.cdi.Replicated;
import io.muster.cdi.Workflow;
import io.muster.cdi.Write;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.model.WriteAnnotations;
import io.muster.cdi.extension.validation.flow.ApplicationClasses;
import io.muster.cdi.extension.validation.flow.CallChain;
import io.muster.cdi.extension.validation.flow.FieldModel;
import io.muster.cdi.extension.validation.flow.Interceptions;
import io.muster.codec.type.TypeVariables;
import io.muster.codes.DeploymentErrors;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.Specializes;
import jakarta.enterprise.inject.spi.AnnotatedField;
import jakarta.enterprise.inject.spi.AnnotatedMethod;
import jakarta.enterprise.inject.spi.AnnotatedParameter;
import jakarta.enterprise.inject.spi.AnnotatedType;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import jakarta.interceptor.AroundConstruct;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.AroundTimeout;
import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Validates a replicated class as a whole (problems 1001 to 1003, 1006 to 1012, 1015, 1021, 1123, service roles). */
final class ClassCheck {
    private static final Set<String> FOREIGN_ON_CLASS = Set.of(
            "jakarta.ws.rs.ext.Provider",
            "jakarta.ejb.MessageDriven",
            "jakarta.servlet.annotation.WebServlet",
            "jakarta.servlet.annotation.WebFilter",
            "jakarta.servlet.annotation.WebListener");
    /** Method annotations of other frameworks. Simple names are used, because several frameworks define them. */
    private static final Set<String> FOREIGN_ON_METHOD =
            Set.of("Incoming", "Outgoing", "Schedule", "Schedules", "Scheduled", "FixedRate");

    private static final String OF_MESSAGES = ", but a message may arrive again or on several nodes. Receive it in"
            + " another bean, which calls this one under CallOptions.key(messageId)";
    private static final String OF_TIMERS = ", which fires on every node. Replace it with @ClusterScheduled(every ="
            + " \"10s\") or @ClusterScheduled(cron = ..), which fires once in the cluster";
    static final String SPECIALIZES = "is @Specializes, which does not apply to replicated beans. Move its members and"
            + " other annotations into its superclass, and delete it";
    private static final String SHARED = ". All users then share the bean, so keep their data in a map by user";
    private static final String TRANSACTIONAL = "jakarta.transaction.Transactional";

    private final AnnotatedType<?> type;
    private final Class<?> javaClass;
    private final BeanManager container;
    private final Problems problems;
    private final String where;

    ClassCheck(AnnotatedType<?> type, BeanManager container, Problems problems) {
        this.type = type;
        this.javaClass = type.getJavaClass();
        this.container = container;
        this.problems = problems;
        this.where = javaClass.getSimpleName();
    }

    /** Runs the checks, and returns whether the class is valid enough for further analysis. */
    boolean run(Set<Class<?>> replicated) {
        if (!kind()) {
            return false;
        }
        constructor();
        scope();
        interceptors();
        fields();
        foreignAnnotations();
        callables();
        // Quarkus enforces roles on any bean.
        if (!container.getClass().getName().startsWith("io.quarkus.")) {
            Set<String> resourceMethods = resourceMethods();
            if (resourceMethods.isEmpty()) {
                ignoredRoles(type.getAnnotations(), where);
            }
            type.getMethods().stream()
                    .filter(method ->
                            !resourceMethods.contains(method.getJavaMember().getName()))
                    .forEach(method -> ignoredRoles(method.getAnnotations(), at(method)));
        }
        if (WriteAnnotations.hasReplicatedMethod(type)) {
            serviceAnnotations();
        }
        injections(replicated);
        List<Replicated> declared = Stereotypes.replicated(type);
        if (declared.size() > 1) {
            problems.error(
                    DeploymentErrors.STEREOTYPES_DIFFER,
                    where,
                    declared.stream()
                                    .map(each -> Stereotypes.text(each, each.value()))
                                    .sorted()
                                    .collect(Collectors.joining(" and ", "has stereotypes with ", ". "))
                            + "Put one @Replicated on the class, and repeat there each attribute that applies");
            return false;
        }
        String group = declared.getFirst().group();
        if (!group.matches("[a-z][a-z0-9-]{0,62}")) {
            problems.error(
                    DeploymentErrors.GROUP_NAME,
                    where,
                    "group name '" + group + "' is invalid. Use a name that matches [a-z][a-z0-9-]{0,62}");
        }
        return true;
    }

    private boolean kind() {
        int modifiers = javaClass.getModifiers();
        String kind = null;
        if (javaClass.isRecord()) {
            kind = "a record";
        } else if (javaClass.isEnum()) {
            kind = "an enum";
        } else if (javaClass.isInterface()) {
            kind = "an interface";
        } else if (Modifier.isFinal(modifiers)) {
            kind = "final, but the container must subclass it";
        } else if (Modifier.isAbstract(modifiers)) {
            kind = "abstract";
        } else if (javaClass.getEnclosingClass() != null && !Modifier.isStatic(modifiers)) {
            kind = "an inner class";
        }
        if (kind != null) {
            problems.error(
                    DeploymentErrors.NOT_A_PLAIN_CLASS,
                    where,
                    "is " + kind + ". Make it a class that is neither final nor abstract, static if nested");
        }
        // The members of a final class are checked too, because removing the modifier changes none of them.
        return kind == null || kind.startsWith("final");
    }

    private void constructor() {
        for (Constructor<?> constructor : javaClass.getDeclaredConstructors()) {
            // Leave it to the container to decide whether its proxies need another constructor.
            if (constructor.isAnnotationPresent(Inject.class) && constructor.getParameterCount() > 0) {
                return;
            }
            if (constructor.getParameterCount() == 0 && !Modifier.isPrivate(constructor.getModifiers())) {
                return;
            }
        }
        problems.error(
                DeploymentErrors.NO_BEAN_CONSTRUCTOR,
                where,
                Stream.of(javaClass.getDeclaredConstructors()).anyMatch(each -> each.getParameterCount() == 0)
                        ? "has a private constructor without parameters. Remove private"
                        : "has no constructor without parameters. If its constructor takes beans, annotate that with"
                                + " @Inject. Otherwise add one that calls this(..) with the initial values");
    }

    private void scope() {
        for (Annotation annotation : type.getAnnotations()) {
            Class<? extends Annotation> scope = annotation.annotationType();
            if (container.isScope(scope) && scope != ApplicationScoped.class && scope != Singleton.class) {
                problems.error(
                        DeploymentErrors.WRONG_SCOPE,
                        where,
                        "has the scope @" + scope.getSimpleName()
                                + ", but a replica lives as long as its node. "
                                + (WriteAnnotations.hasReplicatedMethod(type)
                                        ? "Use @ApplicationScoped"
                                        : "Remove the annotation")
                                + (scope.getSimpleName().matches("(Session|Conversation|View)Scoped") ? SHARED : ""));
            }
        }
    }

    private void interceptors() {
        for (AnnotatedMethod<?> method : type.getMethods()) {
            for (Class<? extends Annotation> around :
                    List.of(AroundInvoke.class, AroundTimeout.class, AroundConstruct.class)) {
                if (method.isAnnotationPresent(around)) {
                    problems.error(
                            DeploymentErrors.SUBCLASSED_BY_CONTAINER,
                            at(method),
                            "is @" + around.getSimpleName()
                                    + " in the bean itself, so it would run on every replica for each write."
                                    + " Move it to an @Interceptor with @Priority(2000), and put its binding on the"
                                    + " bean");
                }
            }
        }
    }

    private void fields() {
        for (Field field : ClassMembers.fields(javaClass).toList()) {
            if (Modifier.isPublic(field.getModifiers())
                    && !Modifier.isStatic(field.getModifiers())
                    && !field.isSynthetic()) {
                problems.error(
                        DeploymentErrors.PUBLIC_FIELD,
                        FieldModel.name(field),
                        "is a public field, so callers would access the field of a proxy. Make it private and"
                                + " add a read method");
            }
        }
        for (AnnotatedField<?> field : type.getFields()) {
            if (field.isAnnotationPresent(Produces.class)) {
                dead(Produces.class, where + "." + field.getJavaMember().getName());
            }
        }
    }

    static boolean declaresEnterpriseBean(Annotation annotation) {
        return annotation.annotationType().getName().matches("jakarta\\.ejb\\.(Singleton|Stateless|Stateful)");
    }

    private void foreignAnnotations() {
        for (Annotation annotation : type.getAnnotations()) {
            String name = annotation.annotationType().getName();
            if (declaresEnterpriseBean(annotation)) {
                problems.error(
                        DeploymentErrors.OTHER_COMPONENT,
                        where,
                        "is an EJB, whose container controls its instances. Use @ApplicationScoped" + " in place of @"
                                + name
                                + ", and @Inject in place of @EJB. Remove @Startup and @Lock,"
                                + " which a replica does not need"
                                + (name.endsWith("Stateful") ? SHARED : ""));
            } else if (FOREIGN_ON_CLASS.contains(name)) {
                problems.error(
                        DeploymentErrors.OTHER_COMPONENT,
                        where,
                        "is @" + annotation.annotationType().getSimpleName()
                                + " too, but that framework controls its instances. Inject the replicated bean"
                                + " into another class");
            }
            foreign(annotation, where, true);
        }
        if (type.isAnnotationPresent(Specializes.class)) {
            problems.error(DeploymentErrors.DECORATED, where, SPECIALIZES);
        }
    }

    /**
     * Reports entity, workflow, activity and job annotations in a class with a {@code @Replicated} method. The services
     * themselves look only for {@code @Replicated} on the class.
     */
    private void serviceAnnotations() {
        String moveWrite = " with a @Replicated method. Move that method and its state to another bean";
        if (type.isAnnotationPresent(ClusterEntity.class)) {
            problems.error(DeploymentErrors.ENTITY_SCOPE, where, "is an entity" + moveWrite);
        }
        if (type.isAnnotationPresent(Workflow.class)) {
            problems.error(DeploymentErrors.WORKFLOW_CLASS, where, "is a workflow" + moveWrite);
        }
        for (AnnotatedMethod<?> method : type.getMethods()) {
            if (method.isAnnotationPresent(Activity.class)) {
                problems.error(
                        DeploymentErrors.ACTIVITY_MISPLACED,
                        at(method),
                        "is an activity in a replicated bean. Move it to another bean");
            }
            if (method.isAnnotationPresent(Job.class) && !WriteAnnotations.isWrite(method.getJavaMember())) {
                problems.error(
                        DeploymentErrors.JOB_MISPLACED,
                        at(method),
                        "is a job in a replicated bean, but no write. Add @Replicated to it, or move it elsewhere");
            }
        }
    }

    private void foreign(Annotation annotation, String at, boolean change) {
        if (change && annotation.annotationType().getName().equals(TRANSACTIONAL)) {
            problems.error(
                    DeploymentErrors.TRANSACTIONAL,
                    at,
                    "is @Transactional, but a write is applied on every replica, outside of transactions."
                            + " Remove it, and use @Write(rollback = true) to undo a write that throws");
        }
    }

    /** Returns the names of the methods that Jakarta REST calls. Their annotations may also be on an interface. */
    private Set<String> resourceMethods() {
        return type.getTypeClosure().stream()
                .flatMap(each -> Stream.of(raw(each).getMethods()))
                .filter(method -> ApplicationClasses.hasAnnotation(method, "jakarta\\.ws\\.rs\\..*"))
                .map(Method::getName)
                .collect(Collectors.toSet());
    }

    private void ignoredRoles(Set<Annotation> annotations, String at) {
        for (Annotation annotation : annotations) {
            if (Interceptions.isSecurity(annotation) && !container.isInterceptorBinding(annotation.annotationType())) {
                problems.report(
                        Severity.HAZARD,
                        DeploymentErrors.ROLES_IGNORED,
                        at,
                        "is @" + annotation.annotationType().getSimpleName()
                                + ", which most runtimes ignore outside a REST method, so any caller passes. Move it"
                                + " to the REST method, unless your runtime enforces it here");
            }
        }
    }

    private void callables() {
        for (AnnotatedMethod<?> method : type.getMethods()) {
            if (method.isAnnotationPresent(Produces.class)) {
                dead(Produces.class, at(method));
            }
            for (AnnotatedParameter<?> parameter : method.getParameters()) {
                if (parameter.isAnnotationPresent(Disposes.class)) {
                    dead(Disposes.class, at(method));
                }
            }
            for (Annotation annotation : method.getAnnotations()) {
                foreign(
                        annotation,
                        at(method),
                        method.isAnnotationPresent(Write.class) || method.isAnnotationPresent(Replicated.class));
                String name = annotation.annotationType().getSimpleName();
                if (FOREIGN_ON_METHOD.contains(name)) {
                    problems.error(
                            DeploymentErrors.OTHER_COMPONENT,
                            at(method),
                            "is @" + name + (name.endsWith("ing") ? OF_MESSAGES : OF_TIMERS)
                                    + (Modifier.isPrivate(method.getJavaMember().getModifiers())
                                            ? ". Make the method public"
                                            : ""));
                }
            }
        }
    }

    private void dead(Class<? extends Annotation> annotation, String at) {
        problems.error(
                DeploymentErrors.OBSERVER_OR_PRODUCER,
                at,
                "uses @" + annotation.getSimpleName()
                        + ", but a produced object would be outside the replicated state. Move it to another bean");
    }

    private void injections(Set<Class<?>> replicated) {
        for (AnnotatedField<?> field : type.getFields()) {
            if (field.isAnnotationPresent(Inject.class) && field.getBaseType() instanceof ParameterizedType generic) {
                Class<?> raw = raw(generic.getRawType());
                Class<?> of = raw(generic.getActualTypeArguments()[0]);
                if ((raw == Instance.class || raw == Provider.class) && replicated.contains(of)) {
                    byField(of, where + "." + field.getJavaMember().getName());
                }
            }
        }
        for (AnnotatedMethod<?> callable : type.getMethods()) {
            if (callable.isAnnotationPresent(Inject.class)) {
                for (AnnotatedParameter<?> parameter : callable.getParameters()) {
                    Class<?> of = raw(parameter.getBaseType());
                    if (replicated.contains(of)) {
                        byField(of, at(callable));
                    }
                }
            }
        }
    }

    private void byField(Class<?> of, String at) {
        problems.error(
                DeploymentErrors.INDIRECT_INJECTION,
                at,
                "injects the replicated bean " + of.getSimpleName()
                        + " by initializer, Instance or Provider. Inject it into a field or the constructor");
    }

    private static Class<?> raw(Type type) {
        return type instanceof Class || type instanceof ParameterizedType ? TypeVariables.erasure(type) : Object.class;
    }

    private String at(AnnotatedMethod<?> method) {
        return where + "."
                + CallChain.id(method.getJavaMember(), method.getJavaMember().getParameterCount());
    }
}

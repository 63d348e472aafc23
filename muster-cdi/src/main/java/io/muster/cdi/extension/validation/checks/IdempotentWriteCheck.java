package io.muster.cdi.extension.validation.checks;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.cdi.IdempotentWrite;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Overrides;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ResourceMethods;
import io.muster.cdi.extension.model.Roles;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.flow.BeanEffects;
import io.muster.cdi.extension.validation.flow.CallChain;
import io.muster.cdi.extension.validation.flow.CodeWalk;
import io.muster.cdi.extension.validation.flow.CopyObjects;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.InjectedValues;
import io.muster.cdi.extension.validation.flow.LocalFields;
import io.muster.codes.DeploymentErrors;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.interceptor.Interceptor;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Checks the uses of {@link IdempotentWrite}. It reports a method that never writes (problem 1157) and an annotation
 * without effect (1158), and checks each method as the block of a key.
 *
 * @param replicated the classes of the replicated beans
 */
record IdempotentWriteCheck(
        Set<Class<?>> replicated, BeanEffects effects, BeanContainer container, CodeWalk code, Problems problems) {
    /** The calls of unread code that neither write nor run unread code of the application. */
    private static final Pattern NO_WRITE = Pattern.compile("java/lang/(?!reflect/|invoke/|Runnable|AutoCloseable).*"
            + "|java/util/(?!function/)[\\w/$]+\\.(?!put|add|remove|set|clear|compute|merge|replace|retain|offer|poll"
            + "|take|drain|sort|push|pop|call|execute|submit).*"
            + "|(java/(time|math|text|net|nio|security)|jakarta/(json|ws/rs)|io/smallrye/mutiny|org/slf4j)/.*"
            + "|io/muster/(service/lock/|cdi/CallOptions\\.).*"
            + "|io/muster/service/collection/\\w+\\.(get|getOrDefault|size|isEmpty|contains\\w*|peek)");

    void run() {
        Callers.candidates(container, problems).stream()
                .filter(type -> !CodeWalk.isForeign(type.getName())
                        && !Modifier.isAbstract(type.getModifiers())
                        && !type.isAnnotationPresent(Interceptor.class))
                .filter(IdempotentWriteCheck::mentions)
                .sorted(Comparator.comparing(Class::getName))
                .forEach(this::check);
    }

    private static boolean mentions(Class<?> type) {
        return CopyObjects.supertypes(type).stream().anyMatch(IdempotentWriteCheck::isAnnotated)
                || Overrides.mentions(type, IdempotentWrite.class);
    }

    private static boolean isAnnotated(AnnotatedElement element) {
        return element.isAnnotationPresent(IdempotentWrite.class);
    }

    private void check(Class<?> type) {
        problems.places().add(type);
        Overrides overrides = new Overrides(type);
        List<Method> covered = overrides.entryPoints().stream()
                .map(overrides::implementation)
                .distinct()
                .filter(method -> (isAnnotated(type) || isAnnotated(method)) && ResourceMethods.contains(type, method))
                .toList();
        for (Method method : overrides.declared()) {
            if (isAnnotated(method)
                    && !(Overrides.isVirtual(method) && covered.contains(overrides.implementation(method)))) {
                reportNoEffect(where(type, method));
            }
        }
        if (isAnnotated(type)) {
            overrides.declared().stream()
                    .filter(method -> LocatorCheck.isLocator(method) && !mentions(method.getReturnType()))
                    .forEach(method -> problems.error(
                            DeploymentErrors.NO_RESOURCE_METHOD,
                            where(type, method),
                            "returns a sub-resource, which the @IdempotentWrite of its class does not cover. Annotate"
                                    + " the class that it returns, or else only the methods of this class"));
        }
        if (isAnnotated(type)
                ? covered.isEmpty()
                : CopyObjects.supertypes(type).stream().anyMatch(IdempotentWriteCheck::isAnnotated)) {
            reportNoEffect(type.getSimpleName());
        }
        LocalFields local = new LocalFields(type, code, new InjectedValues(container, true), (_, _) -> true);
        for (Method method : covered) {
            boolean mayWrite = replicated.contains(type)
                    ? effects.all().stream().noneMatch(effect -> effect.method().equals(method) && !effect.write())
                    : checkBlock(type, method, local.flow(DataFlow.Role.OUTSIDE));
            if (!mayWrite && isAnnotated(method)) {
                problems.error(
                        DeploymentErrors.NO_WRITE,
                        where(type, method),
                        "has @IdempotentWrite, but never writes to a replicated bean or a service, so a repeated"
                                + " request repeats all that it does. Move its effect into a write, or remove the"
                                + " annotation");
            }
        }
    }

    private void reportNoEffect(String where) {
        problems.error(
                DeploymentErrors.NO_RESOURCE_METHOD,
                where,
                "has or overrides an @IdempotentWrite without effect. Put it on the method that implements a REST"
                        + " request, such as a @POST, or on its class. An override does not inherit it from a"
                        + " method or an interface. Elsewhere, use CallOptions.key(key)");
    }

    /** Checks a method as the block of a key, and returns whether it may write. */
    private boolean checkBlock(Class<?> type, Method method, DataFlow flow) {
        try {
            flow.analyzeCaller(method, type, effects);
            // Quarkus passes the request on to the callbacks of Mutiny and of its managed executors.
            boolean propagates = container.getClass().getName().startsWith("io.quarkus.");
            var block = new KeyedBlockCheck(flow, where(type, method), true, propagates, Severity.HAZARD, problems);
            block.run();
            for (Class<?> event : block.asyncEvents()) {
                checkObservers(event, flow.local(), block.where());
            }
        } catch (IOException | RuntimeException | LinkageError e) {
            // Nothing is certain about such a method. A second write is still refused when it is made.
            return true;
        }
        Set<String> known = new HashSet<>();
        flow.sites().chains().forEach(chain -> known.add(chain.method()));
        flow.trace()
                .calls
                .forEach(call -> known.add(Classes.signature(call.effect().method())));
        return flow.trace().calls.stream().anyMatch(call -> call.effect().write())
                || flow.sites().using(use -> mayWrite(use, known)).findAny().isPresent();
    }

    private void checkObservers(Class<?> event, LocalFields local, String where) throws IOException {
        for (Class<?> bean : Callers.candidates(container, problems)) {
            if (replicated.contains(bean) || !local.application().contains(bean)) {
                continue;
            }
            for (Method observer : ClassMembers.methods(bean)) {
                if (Roles.event(observer)
                        .filter(each -> each.isAnnotationPresent(ObservesAsync.class))
                        .filter(each -> each.getType().isAssignableFrom(event))
                        .isPresent()) {
                    DataFlow flow = local.flow(DataFlow.Role.OUTSIDE);
                    flow.analyzeCaller(observer, bean, effects);
                    new KeyedBlockCheck(flow, where, true, false, Severity.HAZARD, problems)
                            .runAsObserver(where(bean, observer));
                }
            }
        }
    }

    /** Returns whether an instruction calls code that may write, given the methods whose code is known. */
    private static boolean mayWrite(ClassFile.Use use, Set<String> known) {
        boolean ofApplication = !CodeWalk.isForeign(use.owner().replace('/', '.'))
                && !use.owner().startsWith("io/muster/service/");
        // The concatenation of strings has no owner.
        return use.descriptor().startsWith("(")
                && !use.owner().isEmpty()
                && !(ofApplication && known.contains(use.method()))
                && !NO_WRITE.matcher(use.owner() + "." + use.name()).matches();
    }

    private static String where(Class<?> type, Method method) {
        return type.getSimpleName() + "." + CallChain.id(method, method.getParameterCount());
    }
}

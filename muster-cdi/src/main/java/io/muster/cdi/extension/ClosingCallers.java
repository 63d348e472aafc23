package io.muster.cdi.extension;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.InjectionSite;
import io.muster.codec.type.TypeVariables;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.context.spi.AlterableContext;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.enterprise.inject.spi.CDI;
import jakarta.inject.Singleton;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Destroys the beans whose {@code @PreDestroy} methods or disposers may call Muster, while the node still runs.
 *
 * <p>A container destroys its beans in no particular order. The node cannot outlive them all, because its writes and
 * its storage may need some. A bean is therefore destroyed early if its injection points lead to Muster, and before the
 * beans that it uses.
 */
final class ClosingCallers {
    private static final Set<Class<?>> LOOKUPS =
            Set.of(Event.class, BeanManager.class, BeanContainer.class, Object.class);

    /** The types of Muster's beans and of the node's parts. The services have ended before, so their hooks are none. */
    private static final Pattern OWN_TYPES = Pattern.compile("io\\.muster\\.(?!.*(SingletonTask|ContextCarrier)$)"
            + "((cdi\\.|spi\\.|read\\.)?[A-Z]\\w*|service\\..*|cdi\\.(metrics|extension\\.lite)\\.\\w+)");

    private final BeanManager container;
    private final Set<Class<?>> replicated;
    private final Set<Bean<?>> all;
    private final Map<Class<?>, List<Bean<?>>> used = new HashMap<>();

    ClosingCallers(BeanManager container, Set<Class<?>> replicated) {
        this.container = container;
        this.replicated = replicated;
        this.all = container.getBeans(Object.class, Any.Literal.INSTANCE);
    }

    void destroy(LastEvents events) {
        List<Bean<?>> closing = all.stream()
                .filter(bean -> bean.getScope() == ApplicationScoped.class || bean.getScope() == Singleton.class)
                .filter(bean -> bean.getBeanClass() != null
                        && !isMusters(bean)
                        && container.getContext(bean.getScope()).get(bean) != null)
                .filter(bean -> reach(bean, each -> each.getScope() == Dependent.class).stream()
                        .anyMatch(this::hasCallback))
                .filter(bean -> reach(bean, _ -> true).stream().anyMatch(each -> isMusters(each) || looksUp(each)))
                // A bean reaches more than any bean that it uses, unless they form a cycle.
                .sorted(Comparator.<Bean<?>>comparingInt(
                                bean -> -reach(bean, _ -> true).size())
                        .thenComparing(bean -> bean.getBeanClass().getName()))
                .toList();
        if (!closing.isEmpty()) {
            events.endFor(
                    all.stream()
                            .filter(bean -> reach(bean, _ -> true).stream().anyMatch(closing::contains))
                            .map(Bean::getBeanClass)
                            .collect(Collectors.toSet()),
                    container);
        }
        for (Bean<?> bean : closing) {
            if (container.getContext(bean.getScope()) instanceof AlterableContext context) {
                context.destroy(bean);
            }
        }
    }

    /** Returns a bean, and the beans that it uses directly or through those that {@code follows} accepts. */
    private Set<Bean<?>> reach(Bean<?> start, Predicate<Bean<?>> follows) {
        Set<Bean<?>> reached = new HashSet<>();
        Deque<Bean<?>> open = new ArrayDeque<>(List.of(start));
        while (!open.isEmpty()) {
            Bean<?> next = open.remove();
            if (next.getBeanClass() != null && reached.add(next) && !isMusters(next)) {
                used.computeIfAbsent(next.getBeanClass(), this::usedBy).stream()
                        .filter(follows)
                        .forEach(open::add);
            }
        }
        return reached;
    }

    /** Ignores qualifiers, which at worst destroys a bean early. CDI Lite does not list a bean's injection points. */
    private List<Bean<?>> usedBy(Class<?> type) {
        Set<Class<?>> wanted = InjectionSite.of(type).stream()
                .map(InjectionSite::rawType)
                .filter(each -> !LOOKUPS.contains(each))
                .collect(Collectors.toSet());
        return all.stream()
                .filter(bean -> types(bean).anyMatch(wanted::contains))
                .toList();
    }

    private static Stream<Class<?>> types(Bean<?> bean) {
        return bean.getTypes().stream().map(TypeVariables::erasure);
    }

    /** Returns whether a bean is replicated, is supplied by Muster, or is a part of the node such as its storage. */
    private boolean isMusters(Bean<?> bean) {
        return replicated.contains(bean.getBeanClass())
                || types(bean)
                        .anyMatch(type -> OWN_TYPES.matcher(type.getName()).matches());
    }

    private boolean hasCallback(Bean<?> bean) {
        return !isMusters(bean)
                && ClassMembers.hierarchy(bean.getBeanClass())
                        .flatMap(owner -> ClassMembers.declared(owner::getDeclaredMethods).stream())
                        .anyMatch(method -> method.isAnnotationPresent(PreDestroy.class)
                                || Stream.of(method.getParameters())
                                        .anyMatch(each -> each.isAnnotationPresent(Disposes.class)));
    }

    /** Returns whether a bean of the application may reach a replicated one through an event or a lookup. */
    private boolean looksUp(Bean<?> bean) {
        Class<?> type = bean.getBeanClass();
        return replicated.stream().anyMatch(own -> Classes.sameApplication(type, own))
                && (InjectionSite.of(type).stream().map(InjectionSite::rawType).anyMatch(LOOKUPS::contains)
                        || ClassFile.find(type)
                                .filter(file -> file.references().contains(CDI.class.getName()))
                                .isPresent());
    }
}

package io.muster.cdi.service.addon;

import io.muster.service.internal.sql.Transactions;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.TransactionPhase;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * How the container runs a method with regard to transactions. Annotations are matched by name, because their APIs are
 * optional.
 *
 * @param type the name of the transaction type, or the empty string
 * @param explicit whether it comes from {@code @Transactional}, and not from an EJB
 */
record TransactionAttribute(String type, boolean explicit) {
    private static final Set<String> SESSION_BEANS =
            Set.of("jakarta.ejb.Stateless", "jakarta.ejb.Stateful", "jakarta.ejb.Singleton");
    private static final Set<String> OF_EJB = Set.of("jakarta.ejb.TransactionAttribute");

    static TransactionAttribute of(Class<?> bean, Executable code) {
        if (!(code instanceof Method method) || observesCompletion(method)) {
            return new TransactionAttribute("", false);
        }
        return Transactions.declaration(bean, method)
                .map(declared -> new TransactionAttribute(value(declared), true))
                .orElseGet(() -> new TransactionAttribute(ofEnterpriseBean(bean, method), false));
    }

    /** Returns whether the method always runs inside a transaction. */
    boolean isInside() {
        return Set.of("REQUIRED", "REQUIRES_NEW", "MANDATORY").contains(type);
    }

    /** Returns whether the method does not run in the transaction of its caller. */
    boolean isApart() {
        return Set.of("REQUIRES_NEW", "NOT_SUPPORTED", "NEVER").contains(type);
    }

    private static String ofEnterpriseBean(Class<?> bean, Method method) {
        boolean managed = Modifier.isPublic(method.getModifiers())
                && annotation(bean, SESSION_BEANS).isPresent()
                && annotation(bean, Set.of("jakarta.ejb.TransactionManagement"))
                        .filter(management -> value(management).equals("BEAN"))
                        .isEmpty();
        return annotation(method, OF_EJB)
                .or(() -> annotation(bean, OF_EJB))
                .map(TransactionAttribute::value)
                .orElse(managed ? "REQUIRED" : "");
    }

    private static Optional<Annotation> annotation(AnnotatedElement element, Set<String> names) {
        return Stream.of(element.getAnnotations())
                .filter(each -> names.contains(each.annotationType().getName()))
                .findFirst();
    }

    private static String value(Annotation annotation) {
        try {
            return String.valueOf(annotation.annotationType().getMethod("value").invoke(annotation));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read " + annotation, e);
        }
    }

    private static boolean observesCompletion(Method method) {
        return Stream.of(method.getParameters())
                .flatMap(parameter -> Stream.ofNullable(parameter.getAnnotation(Observes.class)))
                .anyMatch(observes -> observes.during() != TransactionPhase.IN_PROGRESS
                        && observes.during() != TransactionPhase.BEFORE_COMPLETION);
    }
}

package io.muster.service.internal.sql;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The container's transactions, as far as the services need them. Implementations are thread-safe. */
public interface Transactions {
    /** Stands for a program without JTA. */
    Transactions NONE = new Transactions() {
        @Override
        public boolean active() {
            return false;
        }

        @Override
        public void afterCompletion(Consumer<Boolean> committed) {
            throw new IllegalStateException("there is no transaction");
        }
    };

    /**
     * Returns whether a method or its class has {@code @Transactional}, also through a stereotype. This works without
     * the JTA API on the class path.
     */
    static boolean declaredOn(Class<?> bean, Method method) {
        return declaration(bean, method).isPresent();
    }

    /** Returns the {@code @Transactional} that applies to a method. */
    static Optional<Annotation> declaration(Class<?> bean, Method method) {
        return Stream.concat(Stream.of(method.getAnnotations()), Stream.of(bean.getAnnotations()))
                .filter(Transactions::isTransactional)
                .findFirst()
                .or(() -> inStereotypes(bean, new HashSet<>()).findFirst());
    }

    private static Stream<Annotation> inStereotypes(Class<?> type, Set<Class<?>> seen) {
        return Stream.of(type.getAnnotations())
                .map(Annotation::annotationType)
                .filter(each -> seen.add(each)
                        && Stream.of(each.getAnnotations())
                                .anyMatch(mark ->
                                        mark.annotationType().getName().equals("jakarta.enterprise.inject.Stereotype")))
                .flatMap(stereotype -> Stream.concat(
                        Stream.of(stereotype.getAnnotations()).filter(Transactions::isTransactional),
                        inStereotypes(stereotype, seen)));
    }

    private static boolean isTransactional(Annotation annotation) {
        return annotation.annotationType().getName().equals("jakarta.transaction.Transactional");
    }

    /** Returns whether the calling thread has a transaction that has not begun to end. */
    boolean active();

    /** Returns an object that identifies the calling thread's transaction, or null. */
    default @Nullable Object key() {
        return null;
    }

    /**
     * Registers a listener that learns, when the calling thread's transaction ends, whether it committed. It must not
     * block any other thread, such as the one that rolls back after a timeout.
     */
    void afterCompletion(Consumer<Boolean> committed);

    /**
     * Returns a test of whether the calling thread's transaction has begun to end. It works while the transaction is
     * suspended, and before the listeners of {@link #afterCompletion} have run.
     */
    default BooleanSupplier watchEnd() {
        return () -> false;
    }

    /** Begins a transaction on the calling thread, which the container rolls back after a timeout. */
    default Open begin(Duration timeout) throws Exception {
        throw new IllegalStateException("this runtime has no Jakarta Transactions");
    }

    /** A transaction that Muster has begun. Only the thread that began it may use it. */
    interface Open extends AutoCloseable {
        /** Returns whether the transaction can no longer commit. */
        boolean rollbackOnly();

        /** Commits. An exception does not prove that the database has rolled back. */
        void commit() throws Exception;

        /** Rolls back unless the transaction has ended, and leaves the thread without a transaction. */
        @Override
        void close();
    }
}

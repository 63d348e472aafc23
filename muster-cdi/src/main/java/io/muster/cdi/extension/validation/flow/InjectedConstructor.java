package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import jakarta.inject.Inject;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the constructor that the container calls. */
public final class InjectedConstructor {
    private static final String PLAIN = "<init>()V";

    private InjectedConstructor() {}

    /**
     * Returns the constructor with {@code @Inject}, or else the one with the fewest parameters. Quarkus injects a
     * class's only constructor even if it lacks the annotation.
     */
    public static Optional<Constructor<?>> of(Class<?> type) {
        List<Constructor<?>> all = Stream.of(type.getDeclaredConstructors())
                .filter(each -> !each.isSynthetic())
                .sorted(Comparator.<Constructor<?>, Boolean>comparing(each -> !each.isAnnotationPresent(Inject.class))
                        .thenComparingInt(Constructor::getParameterCount))
                .toList();
        boolean added = all.size() == 2
                && all.getFirst().getParameterCount() == 0
                && !all.getFirst().isAnnotationPresent(Inject.class)
                && hasAddedConstructor(type, all.getLast());
        return all.stream().skip(added ? 1 : 0).findFirst();
    }

    /**
     * Returns whether Quarkus added the no-argument constructor for its proxies. That constructor is not marked as
     * synthetic, but it has no line numbers.
     */
    private static boolean hasAddedConstructor(Class<?> type, Constructor<?> other) {
        try {
            ClassFile file = ClassFile.of(type);
            return !file.hasDebugTables(PLAIN) && file.hasDebugTables(Classes.signature(other));
        } catch (IOException e) {
            return false;
        }
    }
}

package io.muster.codec.shape;

import io.muster.codec.type.SignaturePath;
import io.muster.codes.DeploymentWarnings;
import java.lang.System.Logger;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Finds the JPA entities that are used as values. Thread-safe. */
public final class JpaEntities {
    private static final Logger LOG = System.getLogger("io.muster.codec");
    private static final Set<String> ANNOTATIONS = Set.of("jakarta.persistence.Entity", "javax.persistence.Entity");
    private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

    private JpaEntities() {}

    /** Logs a warning once per class. The types of beans are reported with their deployment instead. */
    static void check(Class<?> type, SignaturePath place) {
        if (isUnreviewedEntity(type) && WARNED.add(type.getName())) {
            LOG.log(Logger.Level.WARNING, DeploymentWarnings.JPA_ENTITY + " " + place.full() + ": " + warning(type));
        }
    }

    /** Returns a warning for each entity among the values of a shape. */
    public static List<String> warnings(Shape<?> root) {
        return ShapeWalk.all(root).stream()
                .<Class<?>>flatMap(shape -> Stream.ofNullable(Subclasses.extensible(shape)))
                .filter(JpaEntities::isUnreviewedEntity)
                .map(JpaEntities::warning)
                .sorted()
                .toList();
    }

    private static boolean isUnreviewedEntity(Class<?> type) {
        List<String> names = Stream.of(type.getAnnotations())
                .map(each -> each.annotationType().getName())
                .toList();
        return names.stream().anyMatch(ANNOTATIONS::contains) && !names.contains("io.muster.cdi.DeterminismReviewed");
    }

    private static String warning(Class<?> type) {
        return type.getName() + " is a JPA entity. Muster stores a copy, which is detached and grows stale, and a lazy"
                + " proxy fails the call. Pass the id, or a record with the fields that are needed. If no database"
                + " holds it, annotate it with @DeterminismReviewed(\"" + DeploymentWarnings.JPA_ENTITY + ": why\")";
    }
}

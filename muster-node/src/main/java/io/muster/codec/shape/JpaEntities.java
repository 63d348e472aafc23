package io.muster.codec.shape;

import io.muster.codec.type.SignaturePath;
import io.muster.codes.DeploymentWarnings;
import java.lang.System.Logger;
import java.lang.annotation.Annotation;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Finds the JPA entities that are used as values. A copy of an entity is detached, and lacks what the provider has not
 * loaded. Without a provider, an entity is an ordinary class. Thread-safe.
 */
public final class JpaEntities {
    private static final Logger LOG = System.getLogger("io.muster.codec");
    private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();
    private static volatile boolean onlyWarns;

    private JpaEntities() {}

    /** Sets whether the codecs that this JVM builds from now on accept an entity with a warning. */
    public static void onlyWarn(boolean warns) {
        onlyWarns = warns;
    }

    /** Returns whether a class is refused as a value. The types of beans are reported with their deployment instead. */
    static boolean refuses(Class<?> type, SignaturePath place) {
        boolean entity = isUnreviewedEntity(type);
        if (entity && onlyWarns && WARNED.add(type.getName())) {
            LOG.log(Logger.Level.WARNING, DeploymentWarnings.JPA_ENTITY + " " + place.full() + ": " + message(type));
        }
        return entity && !onlyWarns;
    }

    /** Returns a message for each entity among the values of a shape. */
    public static List<String> messages(Shape<?> root) {
        return ShapeWalk.all(root).stream()
                .<Class<?>>flatMap(shape -> Stream.ofNullable(Subclasses.extensible(shape)))
                .filter(JpaEntities::isUnreviewedEntity)
                .map(JpaEntities::message)
                .sorted()
                .toList();
    }

    private static boolean isUnreviewedEntity(Class<?> type) {
        List<Class<?>> marks = Stream.of(type.getAnnotations())
                .<Class<?>>map(Annotation::annotationType)
                .toList();
        return marks.stream().noneMatch(mark -> mark.getName().equals("io.muster.cdi.DeterminismReviewed"))
                && marks.stream()
                        .anyMatch(mark ->
                                mark.getName().matches("(jakarta|javax)\\.persistence\\.Entity") && hasProvider(mark));
    }

    private static boolean hasProvider(Class<?> annotation) {
        String resolver = annotation.getPackageName() + ".spi.PersistenceProviderResolver";
        try {
            Object current = Class.forName(resolver + "Holder", true, annotation.getClassLoader())
                    .getMethod("getPersistenceProviderResolver")
                    .invoke(null);
            Object providers = Class.forName(resolver, true, annotation.getClassLoader())
                    .getMethod("getPersistenceProviders")
                    .invoke(current);
            return !((List<?>) providers).isEmpty();
        } catch (ReflectiveOperationException | LinkageError e) {
            // A runtime that hides its resolver has a provider of its own.
            return true;
        }
    }

    private static String message(Class<?> type) {
        return reason(type) + ". " + advice(type);
    }

    static String reason(Class<?> type) {
        return type.getName() + " is a JPA entity, whose copy lacks what was not loaded yet, and grows stale";
    }

    static String advice(Class<?> type) {
        return "Pass its id, or a record with the fields that you need. To keep entities that are stored already, or"
                + " that no database holds, annotate " + type.getSimpleName() + " with @DeterminismReviewed(\""
                + DeploymentWarnings.JPA_ENTITY + ": why\")";
    }
}

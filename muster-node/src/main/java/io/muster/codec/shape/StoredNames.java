package io.muster.codec.shape;

import io.muster.Formerly;
import io.muster.codec.type.CodecProblem;
import io.muster.codec.type.SignaturePath;
import java.lang.reflect.AnnotatedElement;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The names of a member, enum constant or class.
 *
 * @param current the name in the source code
 * @param accepted the names that are read: those given by {@link Formerly}, then the current one
 */
public record StoredNames(String current, List<String> accepted) {
    /** Returns the names of something that has had only one. */
    public static StoredNames of(String current) {
        return new StoredNames(current, List.of(current));
    }

    /** Returns a current name together with those in an element's {@link Formerly} annotation. */
    public static StoredNames of(String current, AnnotatedElement element) {
        Formerly formerly = element.getAnnotation(Formerly.class);
        Set<String> accepted = new LinkedHashSet<>(formerly == null ? List.of() : List.of(formerly.value()));
        accepted.add(current);
        return new StoredNames(current, List.copyOf(accepted));
    }

    /** Returns the current and former simple names of a class. */
    public static StoredNames of(Class<?> type) {
        return of(type.getSimpleName(), type);
    }

    /**
     * Returns the name used in encoded data and state hashes: the first name in the {@link Formerly} annotation, or the
     * current name if there is none.
     */
    public String stored() {
        return accepted.getFirst();
    }

    /**
     * Reports to the builder each former name, given by {@link Formerly}, that is invalid or clashes with another name
     * in {@code siblings}. The caller checks for duplicate current names.
     *
     * @param dropped the names listed in {@code @Dropped}, which must no longer be in use
     */
    public static void check(
            Collection<StoredNames> siblings, Set<String> dropped, ShapeBuilder builder, SignaturePath place) {
        Map<String, String> owners = new HashMap<>();
        for (StoredNames names : siblings) {
            for (String name : names.accepted()) {
                String other = owners.putIfAbsent(name, names.current());
                if (name.isBlank() || name.contains(".")) {
                    builder.problem(
                            CodecProblem.Kind.NOT_ENCODABLE,
                            place,
                            "@Formerly(\"" + name + "\") on " + names.current() + " is not a simple name",
                            "Give the earlier name without its class or package");
                } else if (other != null && !other.equals(names.current())) {
                    builder.problem(
                            CodecProblem.Kind.DUPLICATE_SIMPLE_NAME,
                            place,
                            other + " and " + names.current() + " both read the stored name " + name,
                            name.equals(other) || name.equals(names.current())
                                    ? "Rename " + name + ", and do not list its present name in @Formerly"
                                    : "Remove the name from the newer @Formerly");
                } else if (dropped.contains(name)) {
                    builder.problem(
                            CodecProblem.Kind.DUPLICATE_SIMPLE_NAME,
                            place,
                            "@Dropped discards " + name + ", which " + names.current() + " still reads",
                            "Remove the name from @Dropped, or rename the member");
                }
            }
        }
    }
}

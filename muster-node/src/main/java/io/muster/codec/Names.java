package io.muster.codec;

import io.muster.Formerly;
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
record Names(String current, List<String> accepted) {
    static Names of(String current) {
        return new Names(current, List.of(current));
    }

    static Names of(String current, AnnotatedElement element) {
        Formerly formerly = element.getAnnotation(Formerly.class);
        Set<String> accepted = new LinkedHashSet<>(formerly == null ? List.of() : List.of(formerly.value()));
        accepted.add(current);
        return new Names(current, List.copyOf(accepted));
    }

    static Names of(Class<?> type) {
        return of(type.getSimpleName(), type);
    }

    /** Returns the name that is encoded and digested: the first {@link Formerly} name, or else the current name. */
    String stored() {
        return accepted.getFirst();
    }

    /**
     * Reports {@link Formerly} names that are invalid or ambiguous. The caller checks for duplicate current names.
     *
     * @param dropped the names whose values are discarded
     */
    static void check(Collection<Names> siblings, Set<String> dropped, ShapeBuilder builder, Place place) {
        Map<String, String> owners = new HashMap<>();
        for (Names names : siblings) {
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
                            "Rename one: a name in @Formerly cannot be used again");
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

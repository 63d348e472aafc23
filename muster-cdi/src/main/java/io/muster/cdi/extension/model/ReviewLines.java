package io.muster.cdi.extension.model;

import io.muster.cdi.DeterminismReviewed;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the sentence that tells how to acknowledge a problem with {@link DeterminismReviewed}.
 *
 * <p>A declaration can have only one review. Its line therefore names the codes of all its problems, and those that its
 * present review names.
 */
final class ReviewLines {
    private final Places places;
    private final Map<AnnotatedElement, Set<String>> codes = new HashMap<>();

    ReviewLines(Places places, Collection<DeploymentProblem> all) {
        this.places = places;
        for (DeploymentProblem problem : all) {
            if (problem.severity() != Severity.ERROR && problem.severity() != Severity.ADVICE) {
                places.reviewable(problem.where())
                        .forEach(each -> codes.computeIfAbsent(each, _ -> new TreeSet<>())
                                .add(problem.code()));
            }
        }
    }

    /**
     * Returns the sentence for one entry, or an empty string if no review can acknowledge it or its text has a line.
     *
     * @param same all problems with the cause of {@code shown}
     */
    String advice(DeploymentProblem shown, List<DeploymentProblem> same) {
        List<AnnotatedElement> own = places.reviewable(shown.where());
        if (shown.severity() == Severity.ERROR || own.isEmpty() || shown.what().contains("@DeterminismReviewed(")) {
            return "";
        }
        Map<String, List<String>> byLine = new LinkedHashMap<>();
        Stream.concat(own.stream(), same.stream().flatMap(each -> places.reviewable(each.where()).stream()))
                .distinct()
                .forEach(each -> byLine.computeIfAbsent(line(each, shown), _ -> new ArrayList<>())
                        .add(own.equals(List.of(each)) && isNamed(each, shown.where()) ? kind(each) : name(each)));
        return (shown.severity() == Severity.HAZARD ? ". If the analysis is wrong" : ". If it is safe")
                + ", annotate "
                + byLine.entrySet().stream()
                        .map(each -> String.join(" and ", each.getValue()) + " with " + each.getKey())
                        .collect(Collectors.joining(", and "));
    }

    private String line(AnnotatedElement element, DeploymentProblem shown) {
        Set<String> all = new TreeSet<>(codes.getOrDefault(element, Set.of()));
        Reviews.codes(element).forEach(all::add);
        if (shown.severity() == Severity.ADVICE || !codes.containsKey(element)) {
            all.add(shown.code());
        }
        return Reviews.line(String.join(", ", all))
                + (element.isAnnotationPresent(DeterminismReviewed.class) ? " in place of its review" : "");
    }

    /** Returns whether a message names a declaration itself, and not a class that inherits it or a constructor. */
    private static boolean isNamed(AnnotatedElement element, String where) {
        return where.split("[(:]", 2)[0].equals(name(element).split("\\(", 2)[0]);
    }

    private static String kind(AnnotatedElement element) {
        return element instanceof Method ? "the method" : element instanceof Field ? "the field" : "the class";
    }

    private static String name(AnnotatedElement element) {
        return switch (element) {
            case Method method ->
                method.getDeclaringClass().getSimpleName() + "." + method.getName()
                        + Stream.of(method.getParameterTypes())
                                .map(Class::getSimpleName)
                                .collect(Collectors.joining(",", "(", ")"));
            case Field field -> field.getDeclaringClass().getSimpleName() + "." + field.getName();
            default -> ((Class<?>) element).getSimpleName();
        };
    }
}

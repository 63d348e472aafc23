package io.muster.cdi.extension.model;

import io.muster.cdi.DeterminismReviewed;
import java.lang.reflect.AnnotatedElement;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides which {@link DeterminismReviewed} annotations silence one run of a check. Thread-safe. */
public final class Reviews {
    /** Lets each review count. */
    public static final Reviews ALL = new Reviews(_ -> true);

    private static final Pattern NUMBER = Pattern.compile("\\b1\\d{3}\\b");

    private final Predicate<String> counts;

    private Reviews(Predicate<String> counts) {
        this.counts = counts;
    }

    /** Lets only the reviews count that name one of some codes, with or without its prefix. */
    public static Reviews naming(String... codes) {
        return new Reviews(reason -> Stream.of(codes).anyMatch(code -> names(reason, code)));
    }

    /** Returns the codes that the review of a declaration names. */
    static Stream<String> codes(AnnotatedElement element) {
        return Stream.ofNullable(element.getAnnotation(DeterminismReviewed.class))
                .flatMap(review -> NUMBER.matcher(review.value()).results())
                .map(number -> "MUSTER-" + number.group());
    }

    /** Returns the annotation that acknowledges some codes, as source text. */
    public static String line(String codes) {
        return "@DeterminismReviewed(\"" + codes + ": why\")";
    }

    private static boolean names(String reason, String code) {
        return NUMBER.matcher(reason).results().anyMatch(number -> code.endsWith("-" + number.group()));
    }

    /** Returns whether a declaration has a review with a reason, and that review counts. */
    public boolean covers(@Nullable AnnotatedElement element) {
        DeterminismReviewed review = element == null ? null : element.getAnnotation(DeterminismReviewed.class);
        return review != null && !review.value().isBlank() && counts.test(review.value());
    }

    /** Does the same, but accepts a blank reason. */
    public boolean marks(AnnotatedElement element) {
        DeterminismReviewed review = element.getAnnotation(DeterminismReviewed.class);
        return review != null && counts.test(review.value());
    }

    /**
     * Runs a check with all reviews, and returns its result. If the check has met a review, further runs find the
     * problems that a review hides without naming them: one without reviews, and one for each set of reviews that name
     * the same problem.
     */
    public static <T> T check(Problems problems, BiFunction<Reviews, Problems, T> check) {
        Problems before = problems.trial();
        Set<String> met = new HashSet<>();
        T result = check.apply(
                new Reviews(reason -> {
                    met.add(reason);
                    return true;
                }),
                problems);
        if (!met.isEmpty()) {
            Problems all = rerun(before, Set.of(), check);
            problems.hiddenCodes(all).stream()
                    .collect(Collectors.groupingBy(code ->
                            met.stream().filter(reason -> names(reason, code)).collect(Collectors.toSet())))
                    .forEach((naming, codes) -> {
                        if (!naming.equals(met)) {
                            problems.addHidden(naming.isEmpty() ? all : rerun(before, naming, check), codes);
                        }
                    });
        }
        return result;
    }

    private static Problems rerun(Problems before, Set<String> reasons, BiFunction<Reviews, Problems, ?> check) {
        Problems trial = before.trial();
        var _ = check.apply(new Reviews(reasons::contains), trial);
        return trial;
    }
}

package io.muster.testing.mutants;

import java.util.List;
import java.util.SplittableRandom;

/**
 * Selects the mutants of changed classes, and about a twentieth of the others.
 *
 * @param seed selects the others; null selects all mutants
 * @param changed the simple names of the changed classes
 */
record MutantSample(Long seed, List<String> changed) {
    private static final int ONE_IN = 20;

    static MutantSample configured() {
        return new MutantSample(
                Long.getLong("muster.mutant.sample"),
                List.of(System.getProperty("muster.mutant.changed", "").split(",", -1)));
    }

    boolean includes(Mutant mutant) {
        return seed == null
                || mutant.edits().stream()
                        .anyMatch(edit -> changed.contains(edit.name().replaceFirst(".*\\.", "")))
                || new SplittableRandom((seed << Integer.SIZE) + mutant.id().hashCode()).nextInt(ONE_IN) == 0;
    }
}

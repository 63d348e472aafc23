package io.muster.testing.combined;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** The random choices of one part of the run. */
final class Dice {
    private final SplittableRandom random;

    Dice(long seed) {
        random = new SplittableRandom(seed);
    }

    /** Returns an independent source, so that a change to one part leaves the choices of the others alone. */
    Dice split() {
        return new Dice(random.nextLong());
    }

    boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }

    /** Returns a number from {@code least} to {@code most}, both included. */
    int between(int least, int most) {
        return random.nextInt(least, most + 1);
    }

    <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    /** Returns {@code count} different elements, or all if there are fewer. */
    <T> List<T> some(int count, List<T> all) {
        List<T> left = new ArrayList<>(all);
        while (left.size() > count) {
            left.remove(random.nextInt(left.size()));
        }
        return left;
    }
}

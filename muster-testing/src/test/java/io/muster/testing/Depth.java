package io.muster.testing;

/** Chooses the length of seed loops: short in the default build, full with {@code -Pdeep}. */
final class Depth {
    private Depth() {}

    static int of(int quick, int deep) {
        return Boolean.getBoolean("muster.deep") ? deep : quick;
    }
}

package io.muster.testing.scale;

/** The first seed that {@code muster.test.seeds} selects. The loops of this module are short, and keep their length. */
public final class FirstSeed {
    public static final int VALUE =
            Integer.parseInt(System.getProperty("muster.test.seeds", "0").replaceFirst("\\D.*", ""));

    private FirstSeed() {}
}

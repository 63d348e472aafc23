package io.muster.service.internal;

import org.jspecify.annotations.Nullable;

/** Checks the names that users give to locks, schedules and other objects, and prepares text for messages. */
public final class Names {
    /** The longest name, in characters. */
    public static final int LENGTH_MAX = 255;

    private Names() {}

    /** Returns a valid name unchanged, and otherwise throws {@link IllegalArgumentException}. */
    public static String check(String what, @Nullable String name) {
        if (name == null
                || name.isBlank()
                || name.length() > LENGTH_MAX
                || !name.codePoints().allMatch(Names::printable)) {
            throw new IllegalArgumentException("'" + shown(String.valueOf(name), 40) + "' is not a name for a " + what
                    + ": use 1 to " + LENGTH_MAX + " characters, not only spaces, and no control characters");
        }
        return name;
    }

    /** Returns at most {@code max} characters of a text, on one line and safe to encode. */
    public static String shown(String text, int max) {
        StringBuilder shown = new StringBuilder();
        text.codePoints().limit(max).forEach(point -> shown.appendCodePoint(printable(point) ? point : '?'));
        return shown.length() < text.length() ? shown + "..." : shown.toString();
    }

    private static boolean printable(int point) {
        return !Character.isISOControl(point) && Character.getType(point) != Character.SURROGATE;
    }
}

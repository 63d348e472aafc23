package io.muster.service.internal;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks the names that users give to locks, schedules and other objects, and prepares text for messages. */
public final class Names {
    /** The longest name, in characters. */
    public static final int LENGTH_MAX = 255;

    private static final Pattern QUEUE = Pattern.compile("[A-Za-z][A-Za-z0-9_-]{0,39}");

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

    /** Returns a valid name of a queue, which is part of configuration keys and of metrics, or throws. */
    public static String checkQueue(String name) {
        if (!QUEUE.matcher(name).matches()) {
            throw new IllegalArgumentException("'" + shown(name, 50)
                    + "' is not a name for a queue: use a letter and at most 39 further letters, digits, - and _");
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

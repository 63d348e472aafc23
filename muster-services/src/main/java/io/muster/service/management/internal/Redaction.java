package io.muster.service.management.internal;

import java.util.regex.Pattern;

/** Removes file paths from the messages that callers without credentials can read. */
public final class Redaction {
    /** Slashes that are no path: in the JDK's form of an address, in an abbreviation, and in a rate. */
    private static final String NO_PATH = "[^\\s/]*/(?:\\d+(?:\\.\\d+){3}:|\\[|<unresolved>)|\\(?I/O\\b|\\w*B/s\\b";

    /** A path may contain spaces, so all text up to the next message goes with it. */
    private static final Pattern FROM_PATH = Pattern.compile(
            "(?s)(?<!\\S)(?<!workflow )(?!" + NO_PATH + ")[^\\s/\\\\]*+[/\\\\].*?(?=\\. MUSTER-\\d{4} |\\z)");

    private Redaction() {}

    /** Returns a message, or several joined ones, each cut at its first path. */
    public static String withoutPaths(String message) {
        return FROM_PATH.matcher(message).replaceAll("[see the node's log]");
    }
}

package io.muster.status;

import java.util.regex.Pattern;

/** Removes file paths and values from the messages that callers with fewer rights can read. */
public final class Redaction {
    /** Slashes that are no path: in the JDK's form of an address, in an abbreviation, and in a rate. */
    private static final String NO_PATH = "[^\\s/]*/(?:\\d+(?:\\.\\d+){3}:|\\[|<unresolved>)|\\(?I/O\\b|\\w*B/s\\b";

    /** A path may contain spaces, so all text up to the next message goes with it. */
    private static final Pattern FROM_PATH = Pattern.compile(
            "(?s)(?<!\\S)(?<!workflow )(?!" + NO_PATH + ")[^\\s/\\\\]*+[/\\\\].*?(?=\\. MUSTER-\\d{4} |\\z)");

    /** The message and the causes behind the name of an exception's class. */
    private static final Pattern EXCEPTION_MESSAGE =
            Pattern.compile("(?s)((?:\\.\\p{Lu}[\\w$]*|Exception|Error|Failure))(?::|[;,]? \\(?caused by) .*");

    /** A replay that passes other arguments parks its execution with a text that quotes both. */
    private static final Pattern QUOTED_ARGUMENTS = Pattern.compile("(?s) with .*, but the code passes .*");

    private Redaction() {}

    /** Returns the text of a failure up to the class of its exception, because a message may quote values. */
    public static String withoutValues(String failure) {
        String unquoted = QUOTED_ARGUMENTS.matcher(failure).replaceFirst(" with other arguments than the code passes");
        return EXCEPTION_MESSAGE.matcher(unquoted).replaceFirst("$1");
    }

    /** Returns a message, or several joined ones, each cut at its first path. */
    public static String withoutPaths(String message) {
        return FROM_PATH.matcher(message).replaceAll("[see the node's log]");
    }
}

package io.muster.status;

import java.util.regex.Pattern;

/** Removes file paths and values from the messages that callers with fewer rights can read. */
public final class Redaction {
    /** Matches text whose slash is not part of a path: a JDK socket address, "I/O", or a rate such as "MB/s". */
    private static final String NO_PATH = "[^\\s/]*/(?:\\d+(?:\\.\\d+){3}:|\\[|<unresolved>)|\\(?I/O\\b|\\w*B/s\\b";

    /** Matches a path and the rest of its message, because a path may contain spaces. */
    private static final Pattern FROM_PATH = Pattern.compile(
            "(?s)(?<!\\S)(?<!workflow )(?!" + NO_PATH + ")[^\\s/\\\\]*+[/\\\\].*?(?=\\. MUSTER-\\d{4} |\\z)");

    /** Matches the end of a conventional class name. */
    private static final String CLASS = "\\.\\p{Lu}[\\w$]*+|Exception|Error|Failure";

    /** Matches any other class name, where the text of a failure has one: it has a package, or a capital letter. */
    private static final String ODD_CLASS = "(?<=^|: |threw |with )(?:(?:[\\w$]++\\.)++[\\w$]++|\\p{Lu}[\\w$]*+)";

    /** Matches the end of an exception's class name (group 1), and the message and causes that follow it. */
    private static final Pattern EXCEPTION_MESSAGE =
            Pattern.compile("(?sU)(" + CLASS + "|" + ODD_CLASS + ")(?::|[;,]? \\(?caused by) .*");

    /**
     * Matches the recorded and the new arguments in the message of an execution whose replay passed other arguments.
     */
    private static final Pattern QUOTED_ARGUMENTS = Pattern.compile("(?s) with .*, but the code passes .*");

    private Redaction() {}

    /** Returns the text of a failure up to the class of its exception, because a message may quote values. */
    public static String withoutValues(String failure) {
        String unquoted = QUOTED_ARGUMENTS.matcher(failure).replaceFirst(" with other arguments than the code passes");
        return EXCEPTION_MESSAGE.matcher(unquoted).replaceFirst("$1");
    }

    /** Returns a message for a caller without credentials: without paths, and without the text of an exception. */
    public static String forAnyone(String message) {
        return withoutPaths(withoutValues(message));
    }

    /** Returns a message, or several joined ones, each cut at its first path. */
    public static String withoutPaths(String message) {
        return FROM_PATH.matcher(message).replaceAll("[see the node's log]");
    }
}

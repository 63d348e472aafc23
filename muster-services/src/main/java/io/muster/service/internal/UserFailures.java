package io.muster.service.internal;

import io.muster.codec.view.Secrets;
import java.io.PrintWriter;
import java.io.Writer;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.regex.Pattern;

/** Handles what the application's code throws, which may be any {@link Throwable} and may itself be faulty. */
public final class UserFailures {
    /** Matches the text of an exception that stands for one of another class. */
    private static final Pattern NAMED = Pattern.compile("(?s)(?:\\p{Ll}\\w*+\\.)++\\p{Lu}[\\w$]*+(?:: .*)?");

    private UserFailures() {}

    /**
     * Returns {@code thrown}, but rethrows it if it is the error with which the simulator ends a crashed node's
     * threads.
     */
    public static <T extends Throwable> T unlessCrash(T thrown) {
        if (thrown instanceof Error error && error.getClass().getName().startsWith("io.muster.testing.")) {
            throw error;
        }
        return thrown;
    }

    /**
     * Returns the text of a failure, or its class name if its {@code toString} fails too. The text begins with a class
     * name even if that method is overridden, because callers without the right to values see only that name.
     */
    public static String describe(Throwable thrown) {
        try {
            String name = thrown.getClass().getName();
            String text = String.valueOf(thrown.toString());
            boolean named =
                    (text + ": ").startsWith(name + ": ") || NAMED.matcher(text).matches();
            return named ? text : name + ": " + text;
        } catch (Throwable faulty) {
            return thrown.getClass().getName();
        }
    }

    /** Logs a message with the stack trace of a failure, or with its class name if it cannot be printed. */
    public static void log(Level level, String message, Throwable thrown) {
        Throwable failure = unlessCrash(thrown);
        try {
            // Tests whether the stack trace can be printed, because a log handler that fails to print it drops the
            // whole line.
            failure.printStackTrace(new PrintWriter(Writer.nullWriter()));
            Driver.LOG.log(level, message, failure);
        } catch (Throwable faulty) {
            Driver.LOG.log(level, message + ": " + describe(failure));
        }
    }

    /** Like the other {@code log}, and masks the sensitive values of what the code was given. */
    public static void log(Level level, String message, Throwable thrown, List<String> secrets) {
        log(level, message, Secrets.masked(unlessCrash(thrown), secrets));
    }
}

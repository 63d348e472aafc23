package io.muster.service.internal.problems;

import io.muster.service.internal.Names;
import io.muster.status.Redaction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reduces the text of a failure to its cause. Similar failures have the same cause, and it contains no application
 * values, so a caller with the monitor role may see it.
 */
public final class Causes {
    private static final int LENGTH_MAX = 200;
    private static final Pattern ATTEMPT = Pattern.compile(" in attempt \\d+");
    private static final Pattern INNER = Pattern.compile("; caused by ((?:\\p{Ll}\\w*\\.)+\\p{Lu}[\\w$]*)(?=[:;]|$)");

    /**
     * Matches the keys of executions and entities in Muster's own messages. {@code WORD} would miss a key without a
     * digit.
     */
    private static final Pattern KEY = Pattern.compile("'[^']*'|(?<=\\w/)\\S*[^\\s:;,]");

    /**
     * Matches words with a digit, which are usually keys or amounts and are masked. Group 1 matches what is kept: error
     * codes, class names and the quoted names of activities.
     */
    private static final Pattern WORD = Pattern.compile(
            "(MUSTER-\\d{4}|(?:\\p{Ll}\\w*\\.)+\\p{Lu}[\\w$]*|(?<=activity )'[^']*')|[\\w-]*\\d[\\w-]*");

    /** An address, a URL or a file path. */
    private static final Pattern LOCATOR = Pattern.compile("\\S*[@/\\\\]\\S*");

    private Causes() {}

    /**
     * Returns the cause of a failure: the failed step with the classes of the outermost and the innermost exception, or
     * else the failure's text with its numbers masked.
     */
    public static String of(String failure) {
        return of(
                failure,
                INNER.matcher(failure)
                        .results()
                        .reduce((_, later) -> later)
                        .map(root -> root.group(1))
                        .orElse(""));
    }

    /** Like the other {@code of}, given the class of the innermost exception, or the empty string. */
    public static String of(String failure, String root) {
        String outer = ATTEMPT.matcher(Redaction.withoutValues(failure)).replaceFirst("");
        String keyless = outer.startsWith("MUSTER-")
                ? KEY.matcher(outer).replaceAll("#")
                : LOCATOR.matcher(outer).replaceAll("#");
        String cause = Names.shown(
                WORD.matcher(keyless)
                        .replaceAll(word -> word.group(1) == null ? "#" : Matcher.quoteReplacement(word.group(1))),
                LENGTH_MAX);
        return (cause.isEmpty() ? "no reason was given" : cause) + (cause.endsWith(root) ? "" : ", caused by " + root);
    }
}

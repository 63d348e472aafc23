package io.muster.codec.view;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.BitSet;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Masks sensitive values in the failures of the application's code, before Muster logs, stores or shows them. A text
 * may have been shortened to one line, or may quote only the beginning or some lines of a value.
 */
public final class Secrets {
    /** In a list of secrets, stands for those that a search has failed to find. Every text is then left out. */
    public static final String UNKNOWN = "\0unknown secrets\0";

    /** What remains of a text that cannot be masked. */
    public static final String LEFT_OUT = "(text left out, because it may quote a sensitive value)";

    /**
     * The length below which a secret cannot be masked. It matches so often by chance that the masks would reveal it,
     * so a text that contains it is left out.
     */
    private static final int LENGTH_MIN = 4;

    /**
     * A prefix of a secret is masked if it has at least this length, even if the rest of the secret does not follow.
     */
    private static final int PREFIX_MIN = 16;

    private static final String CUT = "...";
    private static final Pattern FRAME = Pattern.compile("\t+(at|\\.{3}) ");

    /** The most causes and suppressed exceptions that a masked failure keeps. */
    private static final int RELATED_MAX = 100;

    private Secrets() {}

    /** Returns the failure itself if it quotes no secret, and otherwise a copy that prints like it, but masked. */
    public static Throwable masked(Throwable failure, List<String> secrets) {
        return isQuoted(failure, secrets)
                ? copy(failure, secrets, Collections.newSetFromMap(new IdentityHashMap<>()))
                : failure;
    }

    /** Returns whether a failure, its causes or its suppressed exceptions may quote a secret. */
    public static boolean isQuoted(Throwable failure, List<String> secrets) {
        if (secrets.isEmpty()) {
            return false;
        }
        StringWriter printed = new StringWriter();
        try {
            failure.printStackTrace(new PrintWriter(printed) {
                @Override
                public void println(@Nullable Object line) {
                    // The line number of a frame may equal a short secret.
                    if (!FRAME.matcher(String.valueOf(line)).lookingAt()) {
                        super.println(line);
                    }
                }
            });
            String text = printed.append(failure.getMessage()).toString();
            return !masked(text, secrets).equals(text);
        } catch (Throwable unprintable) {
            return true;
        }
    }

    private static Throwable copy(Throwable failure, List<String> secrets, Set<Throwable> seen) {
        seen.add(failure);
        Predicate<Throwable> isNew = other -> seen.size() <= RELATED_MAX && !seen.contains(other);
        String name = failure instanceof MaskedFailure earlier
                ? earlier.name
                : failure.getClass().getName();
        try {
            String text = masked(failure.toString(), secrets);
            Throwable copy = new MaskedFailure(name, text.equals(LEFT_OUT) ? name + ": " + text : text);
            copy.setStackTrace(failure.getStackTrace());
            Throwable cause = failure.getCause();
            if (cause != null && isNew.test(cause)) {
                copy.initCause(copy(cause, secrets, seen));
            }
            for (Throwable suppressed : failure.getSuppressed()) {
                if (isNew.test(suppressed)) {
                    copy.addSuppressed(copy(suppressed, secrets, seen));
                }
            }
            return copy;
        } catch (Throwable unprintable) {
            return new MaskedFailure(name, name);
        }
    }

    /** Returns a text with {@code ***} in place of each quotation of a secret, or else {@link #LEFT_OUT}. */
    public static String masked(String text, List<String> secrets) {
        if (secrets.isEmpty() || text.isEmpty()) {
            return text;
        }
        if (secrets.contains(UNKNOWN)) {
            return LEFT_OUT;
        }
        String line = oneLine(text);
        // All places are found before any is replaced, because one secret may contain another.
        BitSet hidden = new BitSet();
        for (String secret : secrets) {
            mark(line, oneLine(secret), hidden);
            secret.lines().forEach(part -> mark(line, oneLine(part.strip()), hidden));
        }
        if (secrets.stream().anyMatch(secret -> showsShort(line, oneLine(secret.strip()), hidden))) {
            return LEFT_OUT;
        }
        StringBuilder masked = new StringBuilder();
        int copied = 0;
        for (int from = hidden.nextSetBit(0); from >= 0; from = hidden.nextSetBit(copied)) {
            masked.append(text, copied, from).append("***");
            copied = hidden.nextClearBit(from);
        }
        return masked.append(text, copied, text.length()).toString();
    }

    /** Returns whether a secret is too short to be masked, and occurs outside the hidden parts of a text. */
    private static boolean showsShort(String text, String secret, BitSet hidden) {
        if (secret.isEmpty() || secret.length() >= LENGTH_MIN) {
            return false;
        }
        for (int at = text.indexOf(secret); at >= 0; at = text.indexOf(secret, at + 1)) {
            if (hidden.nextClearBit(at) < at + secret.length()) {
                return true;
            }
        }
        return false;
    }

    /** Replaces line breaks and other control characters one for one, so that each character keeps its index. */
    private static String oneLine(String text) {
        StringBuilder line = new StringBuilder();
        text.codePoints()
                .map(point ->
                        Character.isISOControl(point) || Character.getType(point) == Character.SURROGATE ? '?' : point)
                .forEach(line::appendCodePoint);
        return line.toString();
    }

    private static void mark(String text, String secret, BitSet hidden) {
        if (secret.length() < LENGTH_MIN) {
            return;
        }
        String head = secret.substring(0, LENGTH_MIN);
        int at = text.indexOf(head);
        while (at >= 0) {
            int length = LENGTH_MIN;
            while (length < secret.length()
                    && at + length < text.length()
                    && text.charAt(at + length) == secret.charAt(length)) {
                length++;
            }
            boolean quoted = length == secret.length() || length >= PREFIX_MIN || isCut(text, at + length);
            if (quoted) {
                hidden.set(at, at + length);
            }
            at = text.indexOf(head, at + (quoted ? length : 1));
        }
    }

    /**
     * Returns whether the text was shortened with "..." at {@code end}. The mark may begin before {@code end}, because
     * its dots are part of the match if the secret also continues with dots.
     */
    private static boolean isCut(String text, int end) {
        for (int matched = 0; matched <= CUT.length(); matched++) {
            if (text.startsWith(CUT, end - matched)) {
                return true;
            }
        }
        return false;
    }

    /** Stands for a failure, whose class name is a part of the message. */
    private static final class MaskedFailure extends Exception {
        private static final long serialVersionUID = 1L;

        private final String name;

        MaskedFailure(String name, String text) {
            super(text);
            this.name = name;
        }

        @Override
        @SuppressWarnings("OverrideThrowableToString") // omits the name of this class
        public String toString() {
            return String.valueOf(getMessage());
        }
    }
}

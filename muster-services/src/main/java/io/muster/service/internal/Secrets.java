package io.muster.service.internal;

import java.util.BitSet;
import java.util.List;

/**
 * Masks sensitive values in a text that quotes them. The text may have been {@linkplain Names#shown shortened to one
 * line}, or may quote only the beginning or some lines of a value.
 */
public final class Secrets {
    /** The length below which a secret is not masked, because shorter strings match too often by chance. */
    private static final int LENGTH_MIN = 4;

    /**
     * A prefix of a secret is masked if it has at least this length, even if the rest of the secret does not follow.
     */
    private static final int PREFIX_MIN = 16;

    private static final String CUT = "...";

    private Secrets() {}

    /** Returns a text with {@code ***} in place of each quotation of a secret. */
    public static String masked(String text, List<String> secrets) {
        if (secrets.isEmpty()) {
            return text;
        }
        String line = oneLine(text);
        // All places are found before any is replaced, because one secret may contain another.
        BitSet hidden = new BitSet();
        for (String secret : secrets) {
            mark(line, oneLine(secret), hidden);
            secret.lines().forEach(part -> mark(line, oneLine(part.strip()), hidden));
        }
        StringBuilder masked = new StringBuilder();
        int copied = 0;
        for (int from = hidden.nextSetBit(0); from >= 0; from = hidden.nextSetBit(copied)) {
            masked.append(text, copied, from).append("***");
            copied = hidden.nextClearBit(from);
        }
        return masked.append(text, copied, text.length()).toString();
    }

    /** Replaces line breaks and other control characters one for one, so that each character keeps its index. */
    private static String oneLine(String text) {
        return Names.shown(text, Integer.MAX_VALUE);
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
}

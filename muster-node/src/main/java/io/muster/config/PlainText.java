package io.muster.config;

/** Removes the quotes and the trailing comment that properties and environment files leave in a value. */
final class PlainText {
    private static final String OPENING = "\"'\u201c\u2018";
    private static final String CLOSING = "\"'\u201d\u2019";

    private PlainText() {}

    /**
     * Strips surrounding white space, enclosing quotes and a trailing {@code #} comment from a configuration value.
     *
     * @param typed the raw value, as read from a properties file or the environment
     * @return the clean value; a {@code #} within quotes or within a word stays
     */
    static String of(String typed) {
        String text = typed.replace('\u00a0', ' ').strip();
        int quote = text.isEmpty() ? -1 : OPENING.indexOf(text.charAt(0));
        int end = quote < 0 ? -1 : text.indexOf(CLOSING.charAt(quote), 1);
        if (end > 0 && withoutComment(text.substring(end + 1)).isEmpty()) {
            return text.substring(1, end).strip();
        }
        return withoutComment(text);
    }

    private static String withoutComment(String text) {
        for (int at = text.indexOf('#'); at >= 0; at = text.indexOf('#', at + 1)) {
            if (at == 0 || Character.isWhitespace(text.charAt(at - 1))) {
                return text.substring(0, at).strip();
            }
        }
        return text;
    }
}

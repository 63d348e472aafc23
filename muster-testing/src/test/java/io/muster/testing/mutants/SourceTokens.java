package io.muster.testing.mutants;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The tokens of Java source text, without its white space and comments. */
final class SourceTokens {
    private static final Pattern TOKEN = Pattern.compile(String.join(
            "|",
            "//.*",
            "(?s:/\\*.*?\\*/)",
            "(?s:\"\"\".*?(?<!\\\\)\"\"\")",
            "\"(?:[^\"\\\\\\n]++|\\\\.)*+\"",
            "'(?:[^'\\\\\\n]|\\\\.)++'",
            "\\p{javaJavaIdentifierPart}+",
            "->|::|\\+\\+|--|&&|\\|\\||[-+*/%&|^!=<>]=",
            "\\S"));

    /** The characters from {@code start} up to {@code end}, which is exclusive. */
    record Place(int start, int end) {}

    private final List<MatchResult> tokens;

    SourceTokens(String text) {
        tokens = TOKEN.matcher(text)
                .results()
                .filter(token ->
                        !token.group().startsWith("//") && !token.group().startsWith("/*"))
                .toList();
    }

    /** Returns each place at which this text has the tokens of a quotation. A quotation without tokens has none. */
    List<Place> placesOf(String quotation) {
        List<String> quoted = new SourceTokens(quotation)
                .tokens.stream().map(MatchResult::group).toList();
        if (quoted.isEmpty()) {
            return List.of();
        }
        return IntStream.rangeClosed(0, tokens.size() - quoted.size())
                .filter(at -> hasAt(at, quoted))
                .mapToObj(at -> new Place(
                        tokens.get(at).start(),
                        tokens.get(at + quoted.size() - 1).end()))
                .toList();
    }

    private boolean hasAt(int at, List<String> quoted) {
        for (int i = 0; i < quoted.size(); i++) {
            if (!matches(tokens.get(at + i).group(), quoted.get(i))) {
                return false;
            }
        }
        return true;
    }

    /** An unnamed variable matches any name, because a mutant may use a variable that the original does not. */
    private static boolean matches(String token, String quoted) {
        return token.equals(quoted) || (token.equals("_") && Character.isJavaIdentifierStart(quoted.charAt(0)));
    }
}

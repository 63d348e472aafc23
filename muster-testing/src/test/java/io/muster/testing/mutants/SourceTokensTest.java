package io.muster.testing.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class SourceTokensTest {
    private static List<String> find(String quotation, String source) {
        return new SourceTokens(source)
                .placesOf(quotation).stream()
                        .map(place -> source.substring(place.start(), place.end()))
                        .toList();
    }

    @Test
    void formattingAndCommentsDoNotMatter() {
        String call = "log\n    .sync( /* it's \"all\" */ first, // why\n last)";
        assertEquals(List.of(call), find("log.sync(first, last) // quoted", "if (due) " + call + ";"));
    }

    @Test
    void aQuotationMatchesOnlyWholeTokens() {
        assertEquals(List.of(), find("term", "terms = lastTerm + term2;"));
        assertEquals(List.of(), find("a <", "a <= b"));
        assertEquals(List.of("<=", "<="), find("<=", "a <= b && b <= c"));
    }

    @Test
    void commentsAndLiteralsHoldNoCode() {
        assertEquals(List.of(), find("sync()", "// sync()\n/** sync() */ \"\\\" sync()\" + \"\"\"\n\" sync()\"\"\""));
        assertEquals(List.of(), find("// sync()", "// sync()\nsync();"));
        assertEquals(List.of(), find("\"a b\"", "\"a  b\""));
    }

    @Test
    void literalsStartNoCommentAndNoOtherLiteral() {
        assertEquals(List.of("sync()"), find("sync()", "f(\"http://\", \"/*\", '\"', '\\'', sync(), \"*/\");"));
    }

    @Test
    void anUnnamedVariableMatchesAnyName() {
        assertEquals(List.of("_ -> 0"), find("key -> 0", "f(_ -> 0)"));
        assertEquals(List.of(), find("_ -> 0", "f(key -> 0)"));
        assertEquals(List.of(), find("1 -> 0", "f(_ -> 0)"));
    }
}

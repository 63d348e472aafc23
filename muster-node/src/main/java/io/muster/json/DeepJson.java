package io.muster.json;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Operations on JSON text that use no recursion, and so accept any depth. They do not validate its structure. */
public final class DeepJson {
    private static final String PUNCTUATION = "{}[],:";

    private DeepJson() {}

    /** Combines the parts of a document, from the innermost to the outermost. */
    public interface Folder<T> {
        /** Converts a string, a number, a boolean or null, as {@link JsonText#parseState} returns it. */
        T scalar(@Nullable Object value) throws Exception;

        /** Combines the members of an object, which are in the order of the text. */
        T object(Map<String, T> members) throws Exception;

        /** Combines the elements of an array. */
        T array(List<T> elements) throws Exception;
    }

    /** Measures the nesting of a text that arrives one character at a time. */
    public static final class Gauge {
        private int open;
        private int deepest;
        private boolean quoted;
        private boolean escaped;

        /** Reads the next character. */
        public void add(char c) {
            if (escaped) {
                escaped = false;
            } else if (quoted) {
                escaped = c == '\\';
                quoted = c != '"';
            } else if (c == '{' || c == '[') {
                deepest = Math.max(deepest, ++open);
            } else if (c == '}' || c == ']') {
                open--;
            } else {
                quoted = c == '"';
            }
        }

        /** Returns the greatest number of objects and arrays that were open at once. */
        public int depth() {
            return deepest;
        }
    }

    /** Returns the greatest number of objects and arrays that contain each other. */
    public static int depth(String text) {
        Gauge gauge = new Gauge();
        for (int i = 0; i < text.length(); i++) {
            gauge.add(text.charAt(i));
        }
        return gauge.depth();
    }

    /** Replaces each object or array beyond a depth with the string {@code "..."}. */
    public static String cut(String text, int depth) {
        if (depth(text) <= depth) {
            return text;
        }
        StringBuilder out = new StringBuilder();
        Gauge gauge = new Gauge();
        for (int i = 0; i < text.length(); i++) {
            boolean kept = gauge.open <= depth;
            gauge.add(text.charAt(i));
            if (kept && gauge.open <= depth) {
                out.append(text.charAt(i));
            } else if (kept) {
                out.append("\"...\"");
            }
        }
        return out.toString();
    }

    /** An object or array whose end has not been read. */
    private static final class Open<T> {
        final @Nullable Map<String, T> members;
        final List<T> elements = new ArrayList<>();

        @Nullable
        String name;

        Open(boolean object) {
            members = object ? new LinkedHashMap<>() : null;
        }

        void add(T value) {
            if (members == null) {
                elements.add(value);
            } else {
                members.put(String.valueOf(name), value);
                name = null;
            }
        }
    }

    /** Returns what a folder makes of a valid document. */
    public static <T> T fold(String text, Folder<T> folder) throws Exception {
        ArrayDeque<Open<T>> path = new ArrayDeque<>();
        Open<T> open = new Open<>(false);
        int at = 0;
        while (at < text.length()) {
            char c = text.charAt(at);
            int end = at + 1;
            if (c == '{' || c == '[') {
                path.push(open);
                open = new Open<>(c == '{');
            } else if (c == '}' || c == ']') {
                T value = open.members == null ? folder.array(open.elements) : folder.object(open.members);
                open = path.pop();
                open.add(value);
            } else if (c > ' ' && PUNCTUATION.indexOf(c) < 0) {
                end = endOfScalar(text, at);
                Object scalar = JsonText.parseState(text.substring(at, end));
                if (open.members != null && open.name == null) {
                    open.name = String.valueOf(scalar);
                } else {
                    open.add(folder.scalar(scalar));
                }
            }
            at = end;
        }
        if (!path.isEmpty() || open.elements.size() != 1) {
            throw new IllegalArgumentException("invalid JSON: expected one complete value");
        }
        return open.elements.getFirst();
    }

    private static int endOfScalar(String text, int start) {
        Gauge gauge = new Gauge();
        int at = start;
        while (at < text.length() && (gauge.quoted || PUNCTUATION.indexOf(text.charAt(at)) < 0)) {
            gauge.add(text.charAt(at++));
        }
        return at;
    }
}

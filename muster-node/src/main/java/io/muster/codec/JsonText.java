package io.muster.codec;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts between JSON text and trees of maps, lists, strings, booleans, numbers and null. Parsed numbers are exact:
 * an {@code Integer} or a {@code Long} if they fit, and a {@code BigDecimal} otherwise.
 */
public final class JsonText {
    /**
     * The maximum length and decimal exponent of a JSON number. They are limited because arithmetic on huge numbers
     * takes more than linear time.
     */
    private static final int DIGITS_MAX = 2_000;

    private static final Pattern LITERAL = Pattern.compile("true|false|null|-?\\d++(\\.\\d++)?([eE][-+]?\\d++)?");

    private final String text;
    private final Supplier<Map<String, @Nullable Object>> maps;
    private int at;
    private boolean keepsDoubles;

    private JsonText(String text, Supplier<Map<String, @Nullable Object>> maps) {
        this.text = text;
        this.maps = maps;
    }

    /**
     * Parses a JSON document into a tree, calling {@code maps} to create the map for each JSON object. Throws {@link
     * IllegalArgumentException} if the text is invalid.
     */
    public static @Nullable Object parse(String text, Supplier<Map<String, @Nullable Object>> maps) {
        return new JsonText(text, maps).document();
    }

    /**
     * Like {@link #parse}, but a number is a {@code Double} if only that class writes it back as a floating-point
     * number of the same sign: {@code -0.0}, and a whole number such as {@code 1.2345678E7}.
     */
    static @Nullable Object parseKeepingDoubles(String text) {
        JsonText parser = new JsonText(text, LinkedHashMap::new);
        parser.keepsDoubles = true;
        return parser.document();
    }

    private @Nullable Object document() {
        Object value = value(0);
        skipSpace();
        if (at < text.length()) {
            throw expected("the end");
        }
        return value;
    }

    /**
     * Parses a decimal number. Throws {@link NumberFormatException} if the text is invalid, or if its length or the
     * magnitude of its scale exceeds {@code DIGITS_MAX}.
     */
    static BigDecimal decimal(String text) {
        BigDecimal number = text.length() > DIGITS_MAX ? null : new BigDecimal(text);
        if (number == null || number.scale() > DIGITS_MAX || number.scale() < -DIGITS_MAX) {
            throw new NumberFormatException("more than " + DIGITS_MAX + " digits");
        }
        return number;
    }

    /**
     * Formats a tree of maps, lists, strings, booleans and numbers as compact JSON. NaN, infinities and objects of any
     * other class are written as strings.
     */
    static String write(@Nullable Object tree) {
        StringBuilder out = new StringBuilder();
        write(out, tree);
        return out.toString();
    }

    private static void write(StringBuilder out, @Nullable Object tree) {
        switch (tree) {
            case null -> out.append("null");
            case Map<?, ?> map -> {
                String separator = "";
                out.append('{');
                for (Map.Entry<?, ?> entry : map.entrySet()) {
                    quote(out.append(separator), String.valueOf(entry.getKey()));
                    write(out.append(':'), entry.getValue());
                    separator = ",";
                }
                out.append('}');
            }
            case List<?> list -> {
                String separator = "";
                out.append('[');
                for (Object element : list) {
                    write(out.append(separator), element);
                    separator = ",";
                }
                out.append(']');
            }
            case Double number when !Double.isFinite(number) -> quote(out, number.toString());
            case Float number when !Float.isFinite(number) -> quote(out, number.toString());
            case Number number -> out.append(number);
            case Boolean flag -> out.append(flag);
            default -> quote(out, tree.toString());
        }
    }

    private static void quote(StringBuilder out, String value) {
        out.append('"');
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            int known = "\"\\\n\r\t".indexOf(c);
            if (known >= 0) {
                out.append('\\').append("\"\\nrt".charAt(known));
            } else if (Character.isISOControl(c)) {
                out.append('\\').append('u').append(HexFormat.of().toHexDigits(c));
            } else {
                out.append(c);
            }
        }
        out.append('"');
    }

    private @Nullable Object value(int depth) {
        if (depth > Packer.DEPTH_MAX) {
            throw expected("at most " + Packer.DEPTH_MAX + " levels");
        } else if (accept('"')) {
            return string();
        } else if (accept('{')) {
            Map<String, @Nullable Object> map = maps.get();
            items('}', () -> {
                demand('"');
                String name = string();
                if (map.containsKey(name)) {
                    throw expected("each member once");
                }
                demand(':');
                map.put(name, value(depth + 1));
            });
            return map;
        } else if (accept('[')) {
            List<@Nullable Object> list = new ArrayList<>();
            items(']', () -> list.add(value(depth + 1)));
            return list;
        }
        Matcher literal = LITERAL.matcher(text).region(at, text.length());
        if (!literal.lookingAt()) {
            throw expected("a value (text needs double quotes)");
        }
        at = literal.end();
        return switch (literal.group()) {
            case "null" -> null;
            case "true" -> true;
            case "false" -> false;
            default -> number(literal.group());
        };
    }

    private Object number(String word) {
        BigDecimal number;
        try {
            number = decimal(word);
        } catch (NumberFormatException e) {
            throw expected("a number of at most " + DIGITS_MAX + " digits");
        }
        if (keepsDoubles
                && (word.equals("-0.0")
                        || (number.scale() == 0
                                && word.contains("E")
                                && Double.valueOf(word).toString().equals(word)))) {
            return Double.valueOf(word);
        }
        int bits = number.scale() == 0 ? number.unscaledValue().bitLength() : Long.SIZE;
        if (bits < Integer.SIZE) {
            return number.intValue();
        }
        return bits < Long.SIZE ? (Object) number.longValue() : number;
    }

    private void items(char end, Runnable item) {
        if (!accept(end)) {
            do {
                item.run();
            } while (accept(','));
            demand(end);
        }
    }

    private String string() {
        StringBuilder out = new StringBuilder();
        for (char c = next(); c != '"'; c = next()) {
            out.append(c == '\\' ? escape(next()) : c);
        }
        return out.toString();
    }

    private char escape(char c) {
        if (c == 'u') {
            String digits = new String(new char[] {next(), next(), next(), next()});
            if (!digits.chars().allMatch(HexFormat::isHexDigit)) {
                throw expected("four hexadecimal digits");
            }
            return (char) HexFormat.fromHexDigits(digits);
        }
        int known = "\"\\/bfnrt".indexOf(c);
        if (known < 0) {
            throw expected("an escape");
        }
        return "\"\\/\b\f\n\r\t".charAt(known);
    }

    private char next() {
        if (at == text.length()) {
            throw expected("the end of a string");
        }
        return text.charAt(at++);
    }

    private void skipSpace() {
        while (at < text.length() && text.charAt(at) <= ' ') {
            at++;
        }
    }

    private boolean accept(char c) {
        skipSpace();
        boolean found = at < text.length() && text.charAt(at) == c;
        at += found ? 1 : 0;
        return found;
    }

    private void demand(char c) {
        if (!accept(c)) {
            throw expected("'" + c + "'");
        }
    }

    private IllegalArgumentException expected(String what) {
        return new IllegalArgumentException("invalid JSON: expected " + what + " at offset " + at);
    }
}

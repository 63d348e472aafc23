package io.muster.json;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts between JSON text and trees of maps, lists, strings, booleans, numbers and null. */
public final class JsonText {
    private static final int DEPTH_MAX = 64;
    /** The maximum depth of a value in a state, as in {@code Packer}. */
    private static final int STATE_DEPTH_MAX = 256;

    /**
     * The maximum length and decimal exponent of a JSON number. They are limited because arithmetic on huge numbers
     * takes more than linear time.
     */
    private static final int DIGITS_MAX = 2_000;

    private static final Pattern LITERAL = Pattern.compile("true|false|null|-?\\d++(\\.\\d++)?([eE][-+]?\\d++)?");

    /** What a parser makes of numbers, and whether an object may repeat a name. */
    enum Rules {
        /** See {@link JsonText#parse}. */
        EXACT(false),
        /** See {@link JsonText#parseKeepingDoubles}. */
        KEEPING_DOUBLES(false),
        /** See {@link JsonText#parseState}. */
        STATE(false),
        /** See {@link Json#parse}. */
        LONGS_AND_DOUBLES(true),
        /** See {@link Json#parseExactly}. */
        LONGS_AND_DIGITS(true);

        private final boolean lastMemberWins;

        Rules(boolean lastMemberWins) {
            this.lastMemberWins = lastMemberWins;
        }
    }

    /** The characters that a writer escapes. */
    enum Escapes {
        REQUIRED,
        LONE_SURROGATES,
        /** Also line separators and all surrogates. */
        FOR_DISPLAY;

        boolean covers(String text, int index) {
            char c = text.charAt(index);
            return switch (this) {
                case REQUIRED -> false;
                case LONE_SURROGATES ->
                    Character.isHighSurrogate(c)
                            ? text.codePointAt(index) == c
                            : Character.isLowSurrogate(c) && text.codePointBefore(index + 1) == c;
                case FOR_DISPLAY -> Character.isSurrogate(c) || c == 0x2028 || c == 0x2029;
            };
        }
    }

    /** A number that is written as it was read, because neither a long nor a double keeps all digits. */
    record Digits(String text) {
        @Override
        public String toString() {
            return text;
        }
    }

    private final String text;
    private final Supplier<Map<String, @Nullable Object>> maps;
    private final Rules rules;
    private int at;

    private JsonText(String text, Supplier<Map<String, @Nullable Object>> maps, Rules rules) {
        this.text = text;
        this.maps = maps;
        this.rules = rules;
    }

    /**
     * Parses a JSON document into a tree, calling {@code maps} to create the map for each JSON object. Numbers are
     * exact: an {@code Integer} or a {@code Long} if they fit, and a {@code BigDecimal} otherwise. Throws {@link
     * IllegalArgumentException} if the text is invalid or an object repeats a name.
     */
    public static @Nullable Object parse(String text, Supplier<Map<String, @Nullable Object>> maps) {
        return new JsonText(text, maps, Rules.EXACT).document();
    }

    /**
     * Like {@link #parse}, but a number is a {@code Double} if only that class writes it back as a floating-point
     * number of the same sign: {@code -0.0}, and a whole number such as {@code 1.2345678E7}.
     */
    public static @Nullable Object parseKeepingDoubles(String text) {
        return read(text, Rules.KEEPING_DOUBLES);
    }

    /**
     * Like {@link #parseKeepingDoubles}, for the text of a value that is already in a state. It may be nested more
     * deeply, and have any number.
     */
    public static @Nullable Object parseState(String text) {
        return read(text, Rules.STATE);
    }

    static @Nullable Object read(String text, Rules rules) {
        return new JsonText(text, LinkedHashMap::new, rules).document();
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
    public static BigDecimal decimal(String text) {
        BigDecimal number = text.length() > DIGITS_MAX ? null : new BigDecimal(text);
        if (number == null || number.scale() > DIGITS_MAX || number.scale() < -DIGITS_MAX) {
            throw new NumberFormatException("more than " + DIGITS_MAX + " digits");
        }
        return number;
    }

    /**
     * Formats a tree of maps, lists, strings, booleans and numbers as compact JSON. NaN, infinities and objects of any
     * other class are written as strings. A lone surrogate is escaped, because UTF-8 cannot express it.
     */
    public static String write(@Nullable Object tree) {
        return write(tree, Escapes.LONE_SURROGATES);
    }

    /** Like {@link #write}, but escapes no surrogate. Digests and stored orders depend on this text. */
    public static String writeForComparison(@Nullable Object tree) {
        return write(tree, Escapes.REQUIRED);
    }

    static String write(@Nullable Object tree, Escapes escapes) {
        StringBuilder out = new StringBuilder();
        write(out, tree, escapes);
        return out.toString();
    }

    private static void write(StringBuilder out, @Nullable Object tree, Escapes escapes) {
        switch (tree) {
            case null -> out.append("null");
            case Map<?, ?> map -> {
                String separator = "";
                out.append('{');
                for (Map.Entry<?, ?> entry : map.entrySet()) {
                    quote(out.append(separator), String.valueOf(entry.getKey()), escapes);
                    write(out.append(':'), entry.getValue(), escapes);
                    separator = ",";
                }
                out.append('}');
            }
            case List<?> list -> {
                String separator = "";
                out.append('[');
                for (Object element : list) {
                    write(out.append(separator), element, escapes);
                    separator = ",";
                }
                out.append(']');
            }
            case Double number when !Double.isFinite(number) -> quote(out, number.toString(), escapes);
            case Float number when !Float.isFinite(number) -> quote(out, number.toString(), escapes);
            case Number number -> out.append(number);
            case Digits digits -> out.append(digits);
            case Boolean flag -> out.append(flag);
            default -> quote(out, tree.toString(), escapes);
        }
    }

    private static void quote(StringBuilder out, String value, Escapes escapes) {
        out.append('"');
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            int known = "\"\\\n\r\t".indexOf(c);
            if (known >= 0) {
                out.append('\\').append("\"\\nrt".charAt(known));
            } else if (Character.isISOControl(c) || escapes.covers(value, i)) {
                out.append('\\').append('u').append(HexFormat.of().toHexDigits(c));
            } else {
                out.append(c);
            }
        }
        out.append('"');
    }

    private @Nullable Object value(int depth) {
        int limit = rules == Rules.STATE ? STATE_DEPTH_MAX : DEPTH_MAX;
        if (depth > limit) {
            throw expected("at most " + limit + " levels");
        } else if (accept('"')) {
            return string();
        } else if (accept('{')) {
            Map<String, @Nullable Object> map = maps.get();
            items('}', () -> {
                demand('"');
                String name = string();
                if (!rules.lastMemberWins && map.containsKey(name)) {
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
            default -> number(literal.group(), literal.start(1) < 0 && literal.start(2) < 0);
        };
    }

    private Object number(String word, boolean whole) {
        return switch (rules) {
            case EXACT, KEEPING_DOUBLES, STATE -> exactNumber(word);
            case LONGS_AND_DOUBLES -> whole ? (Object) Long.valueOf(word) : (Object) Double.valueOf(word);
            case LONGS_AND_DIGITS ->
                whole && word.length() <= 20 && new BigInteger(word).bitLength() < Long.SIZE
                        ? Long.valueOf(word)
                        : new Digits(word);
        };
    }

    private Object exactNumber(String word) {
        BigDecimal number;
        try {
            number = rules == Rules.STATE ? new BigDecimal(word) : decimal(word);
        } catch (NumberFormatException e) {
            throw expected("a number of at most " + DIGITS_MAX + " digits");
        }
        if (rules != Rules.EXACT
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

package io.muster.service.internal.json;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses one JSON document of limited depth. Whole numbers become longs, and other numbers doubles. */
final class JsonParser {
    private static final int DEPTH_MAX = 64;
    private static final Pattern LITERAL = Pattern.compile("true|false|null|-?\\d+(\\.\\d+)?([eE][-+]?\\d+)?");

    private final String text;
    private final boolean exact;
    private int at;

    JsonParser(String text, boolean exact) {
        this.text = text;
        this.exact = exact;
    }

    @Nullable
    Object document() {
        Object value = value(0);
        skipSpace();
        if (at < text.length()) {
            throw expected("the end");
        }
        return value;
    }

    private @Nullable Object value(int depth) {
        if (depth > DEPTH_MAX) {
            throw expected("at most " + DEPTH_MAX + " levels");
        } else if (accept('"')) {
            return string();
        } else if (accept('{')) {
            Map<String, @Nullable Object> map = new LinkedHashMap<>();
            items('}', () -> {
                demand('"');
                String name = string();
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
            throw expected("a value");
        }
        at = literal.end();
        String word = literal.group();
        return switch (word) {
            case "null" -> null;
            case "true", "false" -> Boolean.valueOf(word);
            default -> number(word, literal.group(1) == null && literal.group(2) == null);
        };
    }

    private Object number(String word, boolean whole) {
        if (exact && !(whole && word.length() <= 20 && new BigInteger(word).bitLength() < Long.SIZE)) {
            return new Json.Digits(word);
        }
        return whole ? (Object) Long.valueOf(word) : (Object) Double.valueOf(word);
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
            return (char) HexFormat.fromHexDigits(new String(new char[] {next(), next(), next(), next()}));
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

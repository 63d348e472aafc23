package io.muster.config;

import io.muster.ConfigKeys;
import io.muster.spi.ConfigKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads list values, written on one line or as the indexed and named keys into which YAML is flattened. */
final class ConfigLists {
    private static final Pattern ELEMENT = Pattern.compile("(?:\\[(\\d{1,4})]|\\.(\\d{1,4})(?=\\.|$))?(?:\\.(.+))?");
    private static final Set<String> PEER_FIELDS = Set.of("id", "name", "host", "port", "address");
    private static final int ELEMENTS_MAX = 1000;

    private ConfigLists() {}

    /** Returns whether a property, such as {@code muster.peers[0]}, is one element of a setting. */
    static boolean isElement(ConfigKey<?> key, String name) {
        return element(key, name) != null;
    }

    /** Returns whether a setting also accepts a map. For any other, the meaning of a map would be a guess. */
    static boolean hasNamedElements(ConfigKey<?> key) {
        return key.equals(ClusterKeys.PEERS) || key.equals(ClusterKeys.NODE_LABELS);
    }

    private static @Nullable Matcher element(ConfigKey<?> key, String name) {
        if (!name.startsWith(key.name()) || name.equals(key.name())) {
            return null;
        }
        Matcher matcher = ELEMENT.matcher(name.substring(key.name().length()));
        boolean plain = key.definition().type() == ConfigKeys.Type.TEXT;
        return matcher.matches() && (hasNamedElements(key) || (plain && matcher.group(3) == null)) ? matcher : null;
    }

    /**
     * Returns the elements of a list setting that are given as separate properties, such as {@code muster.peers[0]}.
     * Each is converted to the form that it would have in a comma-separated value.
     */
    static List<String> elements(
            ConfigKey<?> key, Collection<String> names, Function<String, @Nullable String> source) {
        List<String> all = new ArrayList<>(names);
        // Environment variables are listed in another spelling, so they are found only by asking.
        for (int i = 0; i < ELEMENTS_MAX && source.apply(key.name() + "[" + i + "]") != null; i++) {
            all.add(key.name() + "[" + i + "]");
        }
        Map<String, Map<String, String>> entries =
                new TreeMap<>(Comparator.comparingInt(String::length).thenComparing(Comparator.<String>naturalOrder()));
        boolean dottedList = all.stream().anyMatch(name -> (name + ".").startsWith(key.name() + ".0."));
        for (String name : all) {
            Matcher matcher = element(key, name);
            String value = matcher == null ? null : source.apply(name);
            if (matcher == null || value == null) {
                continue;
            }
            String index = matcher.group(1) != null ? matcher.group(1) : dottedList ? matcher.group(2) : null;
            String rest = index == null ? name.substring(key.name().length() + 1) : matcher.group(3);
            String path = rest == null ? "" : rest;
            String last = path.substring(path.lastIndexOf('.') + 1);
            String field = key.equals(ClusterKeys.PEERS) && PEER_FIELDS.contains(last) ? last : "";
            String id = path.substring(0, Math.max(0, path.length() - (field.isEmpty() ? 0 : field.length() + 1)));
            Map<String, String> entry = entries.computeIfAbsent(index + " " + id, _ -> new TreeMap<>());
            entry.put(field, PlainText.of(value));
            if (!id.isEmpty()) {
                entry.putIfAbsent("id", id);
            }
        }
        return entries.values().stream().map(ConfigLists::line).toList();
    }

    private static String line(Map<String, String> fields) {
        String id = fields.getOrDefault("id", fields.get("name"));
        String value = fields.getOrDefault("address", fields.getOrDefault("host", fields.getOrDefault("", "")));
        String port = fields.get("port");
        return (id == null ? "" : id + "=") + value + (port == null ? "" : ":" + port);
    }

    /** Splits a list at commas, semicolons, line breaks and spaces, and drops its brackets and empty elements. */
    static List<String> split(String text) {
        List<String> items = new ArrayList<>();
        for (String part : withoutBrackets(text).split("[,;\\r\\n]", -1)) {
            String item = PlainText.of(part)
                    .replaceAll("[\"']", "")
                    .replaceAll("\\s+", " ")
                    .replaceFirst("^- ", "")
                    .replaceAll(" ?= ?|: (?=\\D|\\d+\\.)", "=")
                    .strip();
            List<String> words = List.of(item.split(" ", -1));
            // "n1 h1:9993" is one mistyped element, not two: it stays whole and is rejected.
            if (words.stream().map(ConfigLists::shape).distinct().count() > 1) {
                items.add(item);
            } else if (!item.isEmpty()) {
                items.addAll(words);
            }
        }
        return items;
    }

    private static char shape(String word) {
        return word.contains("=") ? '=' : word.contains(":") ? ':' : ' ';
    }

    private static String withoutBrackets(String text) {
        boolean address = text.matches("(?s)\\[[0-9A-Fa-f.]*:[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*(%\\w+)?].*");
        boolean enclosed = (text.startsWith("[") && text.endsWith("]") && !address)
                || (text.startsWith("{") && text.endsWith("}"));
        return enclosed ? text.substring(1, text.length() - 1) : text;
    }
}

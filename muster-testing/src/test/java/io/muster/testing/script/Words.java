package io.muster.testing.script;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A parsed command line: a verb, positional words, and {@code key=value} options in any order. */
final class Words {
    private final String line;
    private final String verb;
    private final List<String> plain = new ArrayList<>();
    private final Map<String, String> options = new LinkedHashMap<>();
    private int taken;

    Words(String line) {
        this.line = line;
        String[] parts = line.trim().split("\\s+", -1);
        verb = parts[0];
        for (int i = 1; i < parts.length; i++) {
            int equals = parts[i].indexOf('=');
            if (equals < 0) {
                plain.add(parts[i]);
            } else if (options.put(parts[i].substring(0, equals), parts[i].substring(equals + 1)) != null) {
                throw new CommandException("'" + parts[i].substring(0, equals) + "' is given twice");
            }
        }
    }

    String verb() {
        return verb;
    }

    boolean more() {
        return taken < plain.size();
    }

    /** Consumes and returns the next positional argument. */
    String word(String meaning) {
        if (!more()) {
            throw new CommandException(verb + " needs " + meaning);
        }
        return plain.get(taken++);
    }

    /** Consumes the next positional argument if it equals the given word. */
    boolean skip(String word) {
        boolean there = more() && plain.get(taken).equals(word);
        if (there) {
            taken++;
        }
        return there;
    }

    /** Consumes the last positional argument if it equals the given word. */
    boolean takeLast(String word) {
        boolean there = more() && plain.getLast().equals(word);
        if (there) {
            plain.removeLast();
        }
        return there;
    }

    /** Parses the text after the verb as a command of its own. */
    Words rest() {
        String rest = line.trim().substring(verb.length());
        if (rest.isBlank()) {
            throw new CommandException(verb + " needs a command");
        }
        taken = plain.size();
        options.clear();
        return new Words(rest);
    }

    long number(String meaning) {
        return toNumber(meaning, word(meaning));
    }

    @Nullable
    String option(String key) {
        return options.remove(key);
    }

    String option(String key, String otherwise) {
        String given = options.remove(key);
        return given == null ? otherwise : given;
    }

    long option(String key, long otherwise) {
        String given = options.remove(key);
        return given == null ? otherwise : toNumber(key, given);
    }

    /** Returns the remaining options in their original order. */
    Map<String, String> options() {
        Map<String, String> rest = new LinkedHashMap<>(options);
        options.clear();
        return rest;
    }

    static long toNumber(String meaning, String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new CommandException("'" + text + "' is not a number: " + meaning);
        }
    }

    /** Fails if any argument was not consumed. */
    void end() {
        if (more()) {
            throw new CommandException(verb + " has an unexpected argument '" + plain.get(taken) + "'");
        }
        if (!options.isEmpty()) {
            throw new CommandException(
                    verb + " has no option '" + options.keySet().iterator().next() + "'");
        }
    }
}

package io.muster.testing.mutants;

import io.muster.testing.mutants.Sources.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A production class with a deliberate bug.
 *
 * @param id the id in the catalogue, such as MU13 or MS7
 * @param fault a one-sentence description of the bug
 * @param edits the source changes that introduce the bug
 * @param testNames unit tests that may find it, as the catalogue names them
 * @param shows the script that must find it, at most one
 */
record Mutant(String id, String fault, List<Edit> edits, List<String> testNames, List<String> shows) {
    /**
     * A replacement of consecutive tokens in a source file.
     *
     * @param name the simple name of the class
     * @param before the lines that quote the original tokens
     * @param after the lines of the replacement
     */
    record Edit(String name, List<String> before, List<String> after) {
        List<SourceTokens.Place> placesIn(String source) {
            return new SourceTokens(source).placesOf(String.join("\n", before));
        }

        /** Returns the source with the replacement, which ends its line because it may end in a comment. */
        String applyAt(SourceTokens.Place place, String source) {
            return source.substring(0, place.start()) + " " + String.join("\n", after) + "\n"
                    + source.substring(place.end());
        }
    }

    /** Parses a catalogue of mutants. A syntax error reports its line number. */
    static List<Mutant> parse(List<String> lines) {
        List<Mutant> mutants = new ArrayList<>();
        Draft draft = null;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            if (line.matches("M[US]\\d+ .*")) {
                draft = new Draft(line.substring(0, line.indexOf(' ')), line.substring(line.indexOf(' ') + 1));
                mutants.add(draft.mutant);
            } else if (draft == null || !draft.take(line)) {
                throw new IllegalArgumentException("line " + (i + 1) + " of the mutants means nothing here: " + line);
            }
        }
        Set<String> ids = new HashSet<>();
        for (Mutant mutant : mutants) {
            if (!ids.add(mutant.id)) {
                throw new IllegalArgumentException("two mutants have the id " + mutant.id);
            }
            if (mutant.edits.isEmpty()) {
                throw new IllegalArgumentException(mutant.id + " changes nothing");
            }
        }
        return mutants;
    }

    /** A mutant that is being parsed. */
    private static final class Draft {
        private final Mutant mutant;
        private String name = "";
        private boolean replacing = true;

        Draft(String id, String fault) {
            mutant = new Mutant(id, fault, new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        }

        boolean take(String line) {
            if (line.startsWith("in ") && line.split(" ", -1).length == 2) {
                name = line.substring(3);
                replacing = true;
            } else if (line.startsWith("shows ")) {
                mutant.shows.add("script " + line.substring(6));
            } else if (line.startsWith("tests ")) {
                mutant.testNames.addAll(List.of(line.substring(6).split(" ", -1)));
            } else if (line.startsWith("- ") && !name.isEmpty()) {
                if (replacing || mutant.edits.isEmpty()) {
                    mutant.edits.add(new Edit(name, new ArrayList<>(), new ArrayList<>()));
                    replacing = false;
                }
                mutant.edits.getLast().before.add(line.substring(2).strip());
            } else if (line.startsWith("+ ") && !mutant.edits.isEmpty()) {
                replacing = true;
                mutant.edits.getLast().after.add(line.substring(2).strip());
            } else {
                return false;
            }
            return true;
        }
    }

    /**
     * Returns the unit tests that may find the mutant, with qualified class names.
     *
     * @throws IllegalStateException if a name does not denote exactly one class
     */
    List<String> tests() {
        try {
            return testNames.stream().map(Sources.TESTS::qualify).toList();
        } catch (IllegalArgumentException e) {
            throw new IllegalStateException(id + ": " + e.getMessage(), e);
        }
    }

    /**
     * Returns the mutated source text, by class name.
     *
     * @throws IllegalStateException if the tokens to change are not there exactly once
     */
    Map<String, String> sources() throws IOException {
        Map<String, String> sources = new LinkedHashMap<>();
        for (Edit edit : edits) {
            Source source = sourceOf(edit);
            String text = sources.get(source.type());
            sources.put(source.type(), apply(edit, text != null ? text : Files.readString(source.file())));
        }
        return sources;
    }

    /** Returns whether the mutant changes a class of the module. */
    boolean changes(String module) throws IOException {
        for (Edit edit : edits) {
            if (sourceOf(edit).module().equals(module)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the class of an edit. If several have its name, that is the one with the original tokens. */
    private Source sourceOf(Edit edit) throws IOException {
        List<Source> named = Sources.MAIN.named(edit.name);
        if (named.size() == 1) {
            return named.getFirst();
        }
        List<Source> matching = new ArrayList<>();
        for (Source source : named) {
            if (!edit.placesIn(Files.readString(source.file())).isEmpty()) {
                matching.add(source);
            }
        }
        if (matching.size() != 1) {
            throw new IllegalStateException(id + ": " + matching.size() + " of " + named.size() + " classes named "
                    + edit.name + " have these tokens, not one; correct the name or the quotation: " + edit.before);
        }
        return matching.getFirst();
    }

    private String apply(Edit edit, String source) {
        List<SourceTokens.Place> places = edit.placesIn(source);
        if (places.size() != 1) {
            throw new IllegalStateException(id + ": these tokens occur " + places.size() + " times in " + edit.name
                    + ", not once; the source has changed, so write the mutant anew: " + edit.before);
        }
        return edit.applyAt(places.getFirst(), source);
    }
}

package io.muster.cli;

import io.muster.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Compares the exports from before some writes, after them, and now. An entry is identified by its key. An element of a
 * list or queue is identified by its value, and equal ones are counted.
 */
record LostEntries(Map<UUID, Long> before, Map<UUID, Long> after, Map<UUID, Long> now, Map<UUID, Long> restored) {
    LostEntries(Map<UUID, Long> before, Map<UUID, Long> after, Map<UUID, Long> now) {
        this(before, after, now, new HashMap<>());
    }

    /** What has become of a former entry. */
    enum Fate {
        UNCHANGED,
        LOST,
        WRITTEN_SINCE
    }

    /** Returns the count of each element, and a hash of the lines of each key. A multimap has several. */
    static Map<UUID, Long> summarize(Path export) throws IOException {
        try (Stream<String> all = Files.lines(export)) {
            Map<UUID, Long> summary = new HashMap<>();
            all.filter(RewindVerb::isEntry).forEach(text -> {
                Map<?, ?> line = RewindVerb.parse(text);
                summary.merge(identity(line), isElement(line) ? 1 : contentOf(line), Long::sum);
            });
            return summary;
        }
    }

    /** Names the first entries of the second export that the first lacks, and that are still there. */
    List<String> added(Path second, int limit) throws IOException {
        try (Stream<String> all = Files.lines(second)) {
            return all.filter(RewindVerb::isEntry)
                    .<Map<?, ?>>map(RewindVerb::parse)
                    .filter(line -> !before.containsKey(identity(line)) && now.containsKey(identity(line)))
                    .limit(limit)
                    .map(LostEntries::nameOf)
                    .toList();
        }
    }

    /** Judges a line of the first export. Call it once for each, because it counts elements down. */
    Fate next(Map<?, ?> line) {
        UUID id = identity(line);
        if (isElement(line)) {
            long ordinal = before.merge(id, -1L, Long::sum);
            if (ordinal < after.getOrDefault(id, 0L)) {
                return Fate.UNCHANGED;
            }
            return ordinal < now.getOrDefault(id, 0L) ? Fate.WRITTEN_SINCE : Fate.LOST;
        }
        if (Objects.equals(before.get(id), after.get(id)) || Objects.equals(before.get(id), now.get(id))) {
            return Fate.UNCHANGED;
        }
        return Objects.equals(after.get(id), now.get(id)) ? Fate.LOST : Fate.WRITTEN_SINCE;
    }

    /** Returns a lost line. An element gets the number of equal ones that the list has once it is back. */
    String toImport(String text, Map<?, ?> line) {
        if (!isElement(line)) {
            return text;
        }
        long occurrence = now.getOrDefault(identity(line), 0L) + restored.merge(identity(line), 1L, Long::sum);
        return text.substring(0, text.length() - 1) + ",\"occurrence\":" + occurrence + "}";
    }

    static String nameOf(Map<?, ?> line) {
        return describe(line, "key");
    }

    private static String describe(Map<?, ?> line, String last) {
        return Json.write(Stream.of("bean", "field", "collection", last)
                .filter(line::containsKey)
                .map(line::get)
                .toList());
    }

    private static boolean isElement(Map<?, ?> line) {
        return line.containsKey("positional");
    }

    /** Leaves out the marks that depend on the state around the entry. */
    static long contentOf(Map<?, ?> line) {
        return hash(Json.write(Stream.of("key", "value", "priority", "expiresAt", "types")
                        .map(line::get)
                        .toList()))
                .getLeastSignificantBits();
    }

    private static UUID identity(Map<?, ?> line) {
        return hash(describe(line, isElement(line) ? "value" : "key"));
    }

    private static UUID hash(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
    }
}

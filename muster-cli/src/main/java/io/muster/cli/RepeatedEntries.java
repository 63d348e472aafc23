package io.muster.cli;

import io.muster.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.LongStream;

/** Finds two lines that give one entry different values, as in joined files. Only their order would decide. */
final class RepeatedEntries {
    // A hash for each line takes far less heap than a map. Only the repeated hashes are examined.
    private final LongStream.Builder hashes = LongStream.builder();

    private record Seen(Object line, long content) {}

    void add(Map<?, ?> entry) {
        hashes.add(hash(identity(entry)));
    }

    /** Throws {@link IllegalArgumentException} for the first such pair among the added lines. */
    void check(InputLines lines, Set<String> multimaps) throws IOException, InterruptedException {
        long[] sorted = hashes.build().sorted().toArray();
        Set<Long> repeated = new HashSet<>();
        for (int i = 1; i < sorted.length; i++) {
            if (sorted[i] == sorted[i - 1]) {
                repeated.add(sorted[i]);
            }
        }
        if (repeated.isEmpty()) {
            return;
        }
        Map<String, Seen> first = new HashMap<>();
        lines.forEach(
                _ -> {},
                (_, body) -> ImportVerb.entriesOf(body).forEach((line, entry) -> {
                    // The position of a lost element only says where to insert it.
                    if (entry instanceof Map<?, ?> given
                            && !given.containsKey("occurrence")
                            && !multimaps.contains(String.valueOf(given.get("collection")))
                            && repeated.contains(hash(identity(given)))) {
                        Seen own = new Seen(line, LostEntries.contentOf(given));
                        Seen earlier = first.putIfAbsent(identity(given), own);
                        if (earlier != null && earlier.content != own.content) {
                            throw new IllegalArgumentException("line " + line + ": line " + earlier.line + " gives "
                                    + LostEntries.nameOf(given) + " another value. Remove one of them");
                        }
                    }
                }));
    }

    private static String identity(Map<?, ?> entry) {
        return InputLines.sourceOf(entry) + " " + Json.write(entry.get("key"));
    }

    static long hash(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits();
    }
}

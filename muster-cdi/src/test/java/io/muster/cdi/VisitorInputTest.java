package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.testing.Sim;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that a cluster keeps and returns the odd values that a write makes of ordinary input. */
class VisitorInputTest {
    private static final String CUT = "late \ud83d";

    public record Comment(String preview, Locale language) {}

    @Replicated
    @ApplicationScoped
    public static class Comments {
        private final Map<String, List<Comment>> byPreview = new LinkedHashMap<>();

        @Write(rollback = true)
        public Comment add(String text, String language) {
            Comment comment = new Comment(text.substring(0, 6), Locale.of(language));
            byPreview
                    .computeIfAbsent(comment.preview(), key -> new ArrayList<>())
                    .add(comment);
            return comment;
        }

        @Read
        public List<Comment> find(String preview) {
            return byPreview.get(preview);
        }
    }

    @Test
    void halfAnEmojiIsAnArgumentAKeyAResultAndAPartOfTheState() {
        Comment expected = new Comment(CUT, Locale.of("en_US"));
        try (Sim sim = Sim.open(1, 3, Comments.class)) {
            for (String node : sim.nodes()) {
                assertEquals(expected, sim.bean(node, Comments.class).add(CUT + "\ude00 again", "en_US"));
                assertEquals(expected, sim.bean(node, Comments.class).add(CUT, "en_US"));
            }
            sim.restartAll();
            sim.converge();
            for (String node : sim.nodes()) {
                assertEquals(
                        List.of(expected, expected, expected, expected, expected, expected),
                        sim.bean(node, Comments.class).find(CUT));
            }
        }
    }
}

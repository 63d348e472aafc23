package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.OverloadedException;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.topic.DurableTopic;
import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A full heap takes the large writes whose code stores nothing, and no others. */
@MusterTest(
        nodes = 1,
        seed = 7,
        beans = {DeletionsInFullHeapTest.Notes.class, DeletionsInFullHeapTest.Filler.class},
        config = "muster.limits.heap=16MiB")
@Tag("slow")
class DeletionsInFullHeapTest {
    private static final String LARGE = "x".repeat(100_000);

    public static class Note {
        String text = "";
        int reads;
    }

    @Replicated
    public static class Notes {
        private final Map<String, Note> notes = new HashMap<>();
        private final List<String> lines = new ArrayList<>();
        private final String[] slots = new String[1];
        String last = "";
        long removals;

        @Write
        public void put(String key) {
            notes.put(key, new Note());
        }

        @Write
        public void edit(String text) {
            notes.get("first").text = text;
        }

        @Write
        public void assign(String text) {
            last = text;
        }

        @Write
        public void fillSlot(String text) {
            slots[0] = text;
        }

        @Write
        public void addAll(String text) {
            Collections.addAll(lines, text);
        }

        @Write
        public boolean remove(String key) {
            removals++;
            return Optional.ofNullable(notes.remove(key)).isPresent();
        }

        @Write
        public List<String> removeMatching(String text) {
            notes.get("first").reads++;
            List<String> removed = new ArrayList<>(lines);
            lines.removeIf(text::contains);
            return removed;
        }
    }

    @ApplicationScoped
    public static class Filler {
        @Inject
        @Named("pages")
        ReplicatedMap<Integer, String> pages;

        @Inject
        @Named("news")
        DurableTopic<String> news;

        public void fill() {
            assertThrows(
                    OverloadedException.class, () -> IntStream.range(0, 200).forEach(i -> pages.put(i, LARGE)));
            // The reserve of a topic takes the heap beyond its mark.
            news.publish(LARGE);
            news.publish(LARGE);
        }
    }

    @Test
    void onlyWritesThatStoreNothingPass(Sim sim) {
        Notes notes = sim.bean("n1", Notes.class);
        notes.put("first");
        notes.put(LARGE);
        sim.bean("n1", Filler.class).fill();
        sim.advance(Duration.ofSeconds(1));
        List<Runnable> storing = List.of(
                () -> notes.put(LARGE + "y"),
                () -> notes.edit(LARGE),
                () -> notes.assign(LARGE),
                () -> notes.fillSlot(LARGE),
                () -> notes.addAll(LARGE));
        IntStream.range(0, storing.size())
                .forEach(i -> assertThrows(OverloadedException.class, storing.get(i)::run, "write " + i));
        assertTrue(notes.remove(LARGE));
        assertEquals(List.of(), notes.removeMatching(LARGE));
    }
}

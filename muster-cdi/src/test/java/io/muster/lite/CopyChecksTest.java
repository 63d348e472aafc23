package io.muster.lite;

import static io.muster.lite.DeploymentMessages.assertEntry;
import static io.muster.lite.DeploymentMessages.assertNamesHold;
import static io.muster.lite.StrictnessTest.heads;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.cdi.Replicated;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ResourceBundle;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A copy is not the original, neither in a comparison nor in a field of the caller. */
@Tag("slow")
class CopyChecksTest {
    public static class Badge {
        String name = "";
    }

    public static class Pass {
        String name = "";
    }

    public record Label(String text) {}

    @ApplicationScoped
    public static class Badges {
        private final Map<String, Badge> byName = new TreeMap<>();
        private final Map<String, Label> labels = new TreeMap<>();
        private final List<Badge> all = new ArrayList<>();
        private final Set<Pass> passes = new LinkedHashSet<>();
        private final Map<Pass, Integer> uses = new LinkedHashMap<>();
        private final CopyOnWriteArrayList<Pass> once = new CopyOnWriteArrayList<>();

        @Replicated
        public void errorRemove(Badge badge) {
            byName.remove(badge.name, badge);
        }

        @Replicated
        public void errorReplace(Badge old, Badge next) {
            byName.replace(old.name, old, next);
        }

        public int errorFrequency(Badge badge) {
            return Collections.frequency(all, badge);
        }

        public boolean errorDisjoint(List<Badge> badges) {
            return Collections.disjoint(all, badges);
        }

        @Replicated
        public void warningAdd(Pass pass) {
            passes.add(pass);
        }

        @Replicated
        public void warningMerge(Pass pass) {
            uses.merge(pass, 1, Integer::sum);
        }

        @Replicated
        public void warningAddIfAbsent(Pass pass) {
            once.addIfAbsent(pass);
        }

        @Replicated
        public void store(Badge badge, Label label) {
            byName.put(badge.name, badge);
            byName.replace(badge.name, badge);
            all.add(badge);
            labels.remove(badge.name, label);
        }
    }

    @Test
    void everyComparisonOfAnArgumentByIdentityIsReported() {
        assertEquals(2, assertNamesHold(Badges.class).size());
    }

    public static class Ranking {
        final TreeSet<Badge> byName = new TreeSet<>(Comparator.comparing((Badge badge) -> badge.name));
    }

    @ApplicationScoped
    public static class Ranked {
        private final Ranking ranking = new Ranking();
        private final AtomicReference<String> names = new AtomicReference<>("");

        @Replicated
        public void add(Badge badge) {
            ranking.byName.add(badge);
            String old = names.get();
            names.compareAndSet(old, old + badge.name);
        }

        public String next(Badge badge) {
            return ranking.byName.ceiling(badge).name;
        }
    }

    @Test
    void aSortedSetAndAValueThatWasJustReadCompareNoCopy() {
        assertEquals(List.of(), assertNamesHold(Ranked.class));
    }

    @ApplicationScoped
    public static class Shelf {
        private List<Badge> shown = new ArrayList<>();
        private final Map<String, Badge> badges = new TreeMap<>();
        private final Map<String, Label> labels = new TreeMap<>();

        @Replicated
        public void rename(String id, String name) {
            badges.get(id).name = name;
        }

        public Badge badge(String id) {
            return badges.get(id);
        }

        public Optional<Badge> find(String id) {
            return Optional.ofNullable(badges.get(id));
        }

        public List<Badge> all() {
            return new ArrayList<>(badges.values());
        }

        public List<Label> labels() {
            return new ArrayList<>(labels.values());
        }

        public Label label(String id) {
            return labels.get(id);
        }

        @Replicated
        public void replace(List<Badge> all) {
            shown = new ArrayList<>(all);
        }

        public List<Badge> shown() {
            return shown;
        }

        public Badge blank() {
            return new Badge();
        }
    }

    @ApplicationScoped
    public static class Visitor {
        @Inject
        Shelf shelf;

        Badge mine;
        Badge found;
        Badge blank;
        List<Badge> all;
        final Map<String, Badge> cache = new TreeMap<>();
        List<Label> labels;
        Label label;
        String name;

        public void warningKeeps() {
            mine = shelf.badge("a");
        }

        public void warningKeepsContent() {
            found = shelf.find("a").orElseThrow();
        }

        public void warningKeepsElements() {
            all = shelf.all();
        }

        public void warningCaches() {
            cache.put("a", shelf.badge("a"));
        }

        public void errorSavesThroughAStream() {
            List<Badge> shown = shelf.shown();
            shown.add(new Badge());
            shelf.replace(shown.stream().toList());
        }

        public void keepsValues() {
            label = shelf.label("a");
            labels = shelf.labels();
            name = shelf.badge("a").name;
            blank = shelf.blank();
        }
    }

    @Test
    void aMutableResultInAFieldIsReported() throws IOException {
        assertEntry(
                assertNamesHold(Shelf.class, Visitor.class),
                "MUSTER-1134 Visitor.warningKeeps(",
                "Visitor.mine",
                "mine =");
    }

    @ApplicationScoped
    public static class Texts {
        private final Map<String, Object> texts = new TreeMap<>();

        @Replicated
        public void load(String key) {
            texts.put(key, ResourceBundle.getBundle(key));
        }
    }

    @Test
    void oneLineGetsOneOfTheOverlappingProblems() {
        assertEquals(List.of("error MUSTER-1137 Texts.load"), heads("error", Texts.class));
    }
}

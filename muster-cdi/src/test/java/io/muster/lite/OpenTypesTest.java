package io.muster.lite;

import static io.muster.lite.DeploymentMessages.assertEntry;
import static io.muster.lite.DeploymentMessages.assertNamesHold;
import static io.muster.lite.DeploymentMessages.deployBoth;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Stopwatch;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.muster.cdi.Cluster;
import io.muster.cdi.Container;
import io.muster.cdi.Replicated;
import io.muster.cdi.extension.model.BeanMethod.ReadMethod;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.validation.declarations.DeploymentReader;
import io.muster.codec.Codecs;
import io.muster.codec.ResultForm;
import io.muster.codec.TypeCodec;
import io.muster.testing.Sim;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.inject.Inject;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.eclipse.microprofile.config.ConfigProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Beans that declare {@code Object}, wildcards and the types of libraries. */
@Tag("slow")
class OpenTypesTest {
    public interface Reply<T> {
        T value();
    }

    public record Text(String value) implements Reply<String> {}

    public record Box<T>(T content) {}

    public record Note(Object detail) {}

    public static class Locked {
        final Object lock = new Object();
    }

    @ApplicationScoped
    public static class Bag {
        private final List<Object> values = new ArrayList<>();
        private final Map<Object, Note> notes = new HashMap<>();
        private final Set<Object> seen = new HashSet<>();
        private final List<Reply<?>> replies = new ArrayList<>();
        private Object last;

        @Replicated
        public Object add(Object value, Reply<?> reply) {
            values.add(value);
            notes.put(value, new Note(value));
            seen.add(value);
            replies.add(reply);
            last = value;
            return value;
        }

        public List<Object> all() {
            return List.of(values, notes, seen, replies, last);
        }
    }

    @ApplicationScoped
    public static class Loose {
        private final Map<String, Set<Object>> tags = new HashMap<>();
        private final List<Object> values = new ArrayList<>();
        private final List<Note> notes = new ArrayList<>();

        @Replicated
        public void warningElement(UUID id) {
            values.add(id);
        }

        @Replicated
        public void warningMember(UUID id) {
            notes.add(new Note(id));
        }

        @Replicated
        public void tag(Object tag) {
            tags.computeIfAbsent("all", key -> new HashSet<>()).add(tag);
        }

        @Replicated
        public Note describe(UUID id) {
            return new Note(id);
        }
    }

    public static class Folder {
        final List<Object> items = new ArrayList<>();
        UUID id;
        int changes;
    }

    @ApplicationScoped
    public static class Indirect {
        private final Folder folder = new Folder();
        List<Object> values = new ArrayList<>();
        Box<Object> box;

        @Replicated
        public void warningAll(List<Text> texts) {
            values.addAll(texts);
        }

        @Replicated
        public void warningCopy(List<Text> texts) {
            values = new ArrayList<>(texts);
        }

        @Replicated
        public void warningNested(List<Text> texts) {
            values.add(texts);
        }

        @Replicated
        public void warningUtility(UUID id) {
            Collections.addAll(values, id);
        }

        @Replicated
        public void warningInside(UUID id) {
            folder.items.add(id);
        }

        @Replicated
        public void warningBox(UUID id) {
            box = new Box<>(id);
        }

        @Replicated
        public void plain(List<String> names, Object value, UUID id, int count) {
            values = new ArrayList<>(names);
            values.addAll(names);
            values.add(count);
            values.add(List.of("a", value));
            values.removeFirst();
            folder.items.add("of " + id);
            folder.id = id;
            folder.changes++;
            box = new Box<>(value);
        }
    }

    @ApplicationScoped
    public static class Tagger {
        @Inject
        Loose loose;

        public void warningArgument() {
            loose.tag(new Text("a"));
        }

        public void plain() {
            loose.tag(List.of("a", 1));
        }
    }

    @ApplicationScoped
    public static class Refused {
        final Cache<String, String> cache = CacheBuilder.newBuilder().build();
        final Stopwatch watch = Stopwatch.createUnstarted();
        final Box<?> box = null;
        final Locked locked = new Locked();

        @Replicated
        public void put(String key) {
            cache.put(key, key);
        }
    }

    @Test
    void plainValuesAndUnusedWildcardsSurviveASnapshot() {
        assertEquals(List.of(), deployBoth(Bag.class));
        Bag plain = new Bag();
        try (Sim sim = Sim.open(1, 3, Bag.class)) {
            Bag bag = sim.bean(sim.leader(), Bag.class);
            for (Object value :
                    Arrays.asList(null, "a", 1, 1L, 1.5, BigDecimal.TEN, List.of(1, List.of(2L)), Map.of("k", true))) {
                assertEquals(plain.add(value, new Text("t")), bag.add(value, new Text("t")));
            }
            String refusal = assertThrows(RuntimeException.class, () -> bag.add(new Text("t"), null))
                    .getMessage();
            assertTrue(refusal.contains("where Object is declared"), refusal);
            sim.converge();
            sim.nodes()
                    .forEach(node ->
                            sim.bean(node, Cluster.class).administration().snapshot("default", Duration.ofSeconds(20)));
            sim.nodes().forEach(sim::crash);
            sim.restartAll();
            sim.leader();
            sim.nodes()
                    .forEach(node ->
                            assertEquals(plain.all(), sim.bean(node, Bag.class).all()));
        }
    }

    @Test
    void aReadOfObjectsKeepsTheBytesOfEarlierVersions() throws NoSuchMethodException {
        try (Container container = Container.of(Bag.class)) {
            BeanManager beans = container.get(BeanManager.class);
            DeploymentReader reader = new DeploymentReader(beans, ConfigProvider.getConfig(), new Problems());
            var _ = reader.read(List.of(beans.createAnnotatedType(Bag.class)), List.of());
            ReadMethod all = (ReadMethod) reader.model().beans().getFirst().method(Bag.class.getMethod("all"));
            assertTrue(
                    new String(all.result().encode(List.of("a")), StandardCharsets.UTF_8).contains("java.lang.String"));
        }
    }

    @Test
    void anotherValueInAnObjectGetsAWarning() {
        assertNamesHold(Loose.class, Tagger.class);
    }

    @Test
    void aStoreThatIsNotKnownToBePlainGetsAWarning() {
        assertNamesHold(Indirect.class);
    }

    @Test
    void aRemedyNeitherChangesALibraryNorDropsData() throws IOException {
        List<String> found = deployBoth(Refused.class);
        assertEntry(found, "MUSTER-1205 Refused.cache", "Use a Map", "CacheBuilder");
        assertEntry(found, "Refused.watch: Stopwatch", "a record of your own", "createUnstarted");
        assertEntry(found, "MUSTER-1205 Refused.box", "wildcard ? can be any type", "box = null");
        assertEntry(found, "MUSTER-1205 Refused.locked", "a lock holds no data", "new Locked");
        assertTrue(found.toString().contains("make Refused.watch transient"), found::toString);
        assertFalse(found.toString().contains("make Refused.cache transient"), found::toString);
    }

    /** Stands for a library's class whose constant has values that the full constructor rejects. */
    public static final class Verdict {
        static final Verdict DENIED = new Verdict();
        final String user;

        private Verdict(int... none) {
            user = "?".repeat(none.length);
        }

        Verdict(String user) {
            this.user = user.substring(0, 1);
        }
    }

    @Test
    void aResultMayBeTheConstantOfALibrary() {
        TypeCodec<Object> codec =
                new Codecs().result(ResultForm.of(Verdict.class, false), Bag.class, "", new ArrayList<>());
        assertEquals("", ((Verdict) codec.copy(Verdict.DENIED)).user);
        assertEquals("", ((Verdict) codec.decode(codec.encode(Verdict.DENIED))).user);
    }
}

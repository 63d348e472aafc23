package io.muster.serializer.eclipse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ObjectGraph;
import io.muster.codec.Codecs;
import io.muster.codec.state.ObjectState;
import io.muster.serializer.eclipse.Samples.Color;
import io.muster.serializer.eclipse.Samples.Station;
import io.muster.serializer.eclipse.Samples.Track;
import io.muster.spi.GraphSerializer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class GraphCodecTest {
    @TempDir
    Path directory;

    static final class Narrow {
        @ObjectGraph
        Map<String, Object> field;
    }

    static final class WithThread {
        @ObjectGraph
        List<Thread> field;
    }

    static final class Mutable {
        @ObjectGraph
        Set<List<Integer>> field;
    }

    static GraphSerializer.Codec codec(Class<?> owner) throws NoSuchFieldException {
        return new EclipseGraphSerializer().codec(owner.getDeclaredField("field"));
    }

    /** The other JVM: checks the graph in a file, and that a narrower list refuses it. */
    @SuppressWarnings("unchecked")
    public static void main(String[] args) throws Exception {
        byte[] bytes = Files.readAllBytes(Path.of(args[0]));
        Map<String, Object> all = (Map<String, Object>) codec(Samples.class).decode(bytes);
        assertEquals(Long.parseLong(args[1]), codec(Samples.class).digest(all));
        assertEquals(
                Long.parseLong(args[1]),
                codec(Samples.class)
                        .digest(codec(Samples.class).decode(codec(Samples.class).encode(all))));
        Samples.values().forEach((name, value) -> {
            assertEquals(value, all.get(name), name);
            assertEquals(all.get(name), value, name);
        });
        ((Map<DayOfWeek, String>) all.get("emptyEnumMap")).put(DayOfWeek.FRIDAY, "has its key type");
        assertEquals(
                3,
                EnumSet.complementOf((EnumSet<Color>) all.get("emptyEnumSet")).size());
        assertEquals("z", ((SortedMap<String, Integer>) all.get("sorted")).firstKey());
        assertThrows(UnsupportedOperationException.class, () -> ((List<Object>) all.get("immutable")).add(1));

        assertEquals("z", ((Queue<String>) all.get("queue")).peek());
        Station a = (Station) all.get("station");
        Station b = a.line.stops().get(1);
        assertSame(a.line, b.line);
        assertSame(a, b.line.stops().getFirst());
        assertTrue(b.tracks.contains(new Track(b, a, 4)));
        assertSame(b, ((Station[]) ((Object[]) all.get("arrays"))[1])[0]);
        Map<String, Integer> recent = (Map<String, Integer>) all.get("recent");
        recent.put("x", 1);
        assertEquals(List.of("y", "x"), List.copyOf(recent.keySet()));

        String refused = assertThrows(
                        IllegalStateException.class, () -> codec(Narrow.class).decode(bytes))
                .getMessage();
        assertTrue(refused.contains("Samples$") && refused.contains("not allowed"), refused);
        refused = assertThrows(
                        IllegalStateException.class, () -> codec(Mutable.class).decode(bytes))
                .getMessage();
        assertTrue(refused.contains("the field was a java.util.Map<"), refused);
    }

    @Test
    void eachKindOfObjectLoadsInAnotherJvm() throws Exception {
        Path file = Files.write(directory.resolve("graph"), codec(Samples.class).encode(Samples.all()));
        String result = OtherJvm.run(
                directory,
                GraphCodecTest.class,
                file.toString(),
                "" + codec(Samples.class).digest(Samples.all()));
        assertTrue(result.startsWith("0 "), result);
    }

    @Test
    void theDigestSeesContentAndLinksButNoIdentityHashCodes() throws Exception {
        GraphSerializer.Codec codec = codec(Samples.class);
        long digest = codec.digest(Samples.all());
        assertEquals(digest, codec.digest(Samples.all()));
        Map<String, Object> changed = Samples.all();
        Station a = (Station) changed.get("station");
        a.tracks.clear();
        a.tracks.add(new Track(a, a, 3));
        assertNotEquals(digest, codec.digest(changed));
    }

    @Test
    void whatCannotBeLoadedIsNotSaved() throws Exception {
        assertRefused(
                Narrow.class, Map.of("k", new Station("a")), "Samples$Station is not allowed in this graph. Add it");
        assertRefused(Narrow.class, Map.of("k", (Runnable) () -> {}), "Replace the lambda");
        assertRefused(
                Narrow.class, Map.of("k", Collections.unmodifiableList(new ArrayList<>())), "Use a supported class");
        List<Integer> key = new ArrayList<>(List.of(1));
        Set<List<Integer>> set = new HashSet<>(Set.of(key, new ArrayList<>(List.of(2))));
        key.set(0, 2);
        assertRefused(Mutable.class, set, "changes when it is saved and loaded");
    }

    private static void assertRefused(Class<?> owner, Object value, String words) {
        String message = assertThrows(
                        IllegalStateException.class, () -> codec(owner).encode(value))
                .getMessage();
        assertTrue(message.contains(words), message);
    }

    @Test
    void aDeclaredTypeThatCannotBeSavedIsADeploymentProblem() {
        String problems = ObjectState.find(new Codecs(), WithThread.class, field -> true, "")
                .problems()
                .toString();
        assertTrue(problems.contains("WithThread.field") && problems.contains("java.lang.Thread"), problems);
    }

    /** The other JVM: prints the deployment problems of a field. */
    static final class Deployment {
        private Deployment() {}

        public static void main(String[] args) {
            System.out.println(ObjectState.find(new Codecs(), Narrow.class, field -> true, "")
                    .problems());
        }
    }

    @Test
    @EnabledForJreRange(min = JRE.JAVA_23)
    void aJvmThatDeniesUnsafeIsADeploymentProblem() throws Exception {
        String result = OtherJvm.run(
                directory,
                System.getProperty("java.home"),
                List.of("--sun-misc-unsafe-memory-access=deny"),
                Deployment.class);
        assertTrue(result.startsWith("0 ") && result.contains("--sun-misc-unsafe-memory-access=allow"), result);
    }
}

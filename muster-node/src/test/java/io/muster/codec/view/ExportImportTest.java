package io.muster.codec.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.codec.Codecs;
import io.muster.codec.state.ObjectState;
import io.muster.codec.view.GeneratedStates.State;
import io.muster.json.Json;
import io.muster.json.JsonText;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** An export and an import into a new instance give an equal state, or the export has marked the line. */
class ExportImportTest {
    private static final Codecs CODECS = new Codecs().forBeans(List.of(State.class, Small.class));

    static class Guest {
        String name = "ann";
    }

    static final class Member extends Guest {}

    static final class Small {
        final Map<String, Guest> byId = new TreeMap<>();
        final Map<String, Guest> byName = new TreeMap<>();
        final Map<String, Set<String>> tags = new TreeMap<>();
        final Map<String, Integer> recent = new LinkedHashMap<>(4, 0.75f, true);
        final List<String> log = new ArrayList<>();
        long nextId = 1000;
        List<String> lazy;
        Set<String> ranked = Collections.unmodifiableSet(new TreeSet<>(Collections.reverseOrder()));
    }

    private static StateObject bean(Object instance) {
        ObjectState state = ObjectState.find(CODECS, instance.getClass(), field -> true, "");
        return new StateObject("Bean", state, instance, List::of, state.of(instance), 0, null);
    }

    private static List<String> export(StateObject bean) throws IOException {
        StringWriter text = new StringWriter();
        JsonLines out = new JsonLines(text, true);
        BeanLines.capture(bean, "default", SharedObjects.of(List.of(bean)), out).writeTo(out);
        return List.of(text.toString().split("\n", 0));
    }

    private static Object member(String line, String name) {
        return ((Map<?, ?>) Json.parseExactly(line)).get(name);
    }

    /** Returns the letters of the outcomes. The text takes the way that it takes from the command line. */
    private static String importInto(StateObject bean, String field, List<String> lines, boolean overwrite) {
        FieldImport target = new FieldImport(bean.fields().get(field).field());
        List<byte[]> logged = lines.stream()
                .filter(line -> field.equals(member(line, "field")))
                .map(line -> JsonText.parseKeepingDoubles(Json.write(Json.parseExactly(line))))
                .map(tree -> target.normalize(ExportLine.of(tree), target.initialOf(bean)))
                .toList();
        FieldMerge.Plan plan = target.parse(logged).plan(bean.instance(), overwrite);
        plan.change().run();
        return LineOutcome.letters(plan.outcomes());
    }

    @Test
    void generatedStatesReturnExactly() throws IOException {
        for (long seed = 0; seed < 100; seed++) {
            StateObject original = bean(new State());
            GeneratedStates.fill((State) original.instance(), seed);
            List<String> lines = export(original);
            lines.forEach(line -> assertNull(member(line, "inexact"), line));
            StateObject copy = bean(new State());
            for (String field : original.fields().keySet()) {
                String where = "seed " + seed + ", " + field;
                assertTrue(importInto(copy, field, lines, false).matches("[AU]*"), where);
                assertTrue(importInto(copy, field, lines, true).matches("U*"), where);
                assertEquals(
                        GeneratedStates.describe(
                                original.fields().get(field).field().value(original.instance())),
                        GeneratedStates.describe(
                                copy.fields().get(field).field().value(copy.instance())),
                        where);
            }
        }
    }

    @Test
    void whatWouldNotReturnIsMarkedAndRefused() throws IOException {
        Small small = new Small();
        StateObject bean = bean(small);
        Guest twice = new Guest();
        small.byId.putAll(Map.of("1", twice, "2", new Member(), "3", new Guest()));
        small.byName.put("ann", twice);
        small.tags.put("odd", new TreeSet<>(Comparator.comparingInt(String::length)));
        List<String> lines = export(bean);

        assertEquals(
                Map.of("1", "shared", "ann", "shared", "2", "value", "odd", "order"),
                lines.stream()
                        .filter(line -> member(line, "inexact") != null)
                        .collect(Collectors.toMap(line -> member(line, "key"), line -> member(line, "inexact"))));
        for (String field : List.of("byId", "byName", "tags")) {
            assertThrows(IllegalArgumentException.class, () -> importInto(bean(new Small()), field, lines, false));
        }
    }

    @Test
    void aFieldIsSetOnlyWhileItHasItsInitialValue() {
        Small small = new Small();
        StateObject bean = bean(small);
        assertEquals("A", importInto(bean, "nextId", List.of("{\"field\":\"nextId\",\"value\":1007}"), false));
        List<String> lower = List.of("{\"field\":\"nextId\",\"value\":1003}");
        assertEquals("K", importInto(bean, "nextId", lower, false));
        assertEquals(1007, small.nextId);
        assertEquals("R", importInto(bean, "nextId", lower, true));
        assertEquals(1003, small.nextId);
    }

    private static String element(int position, String value, int occurrence) {
        return Json.write(
                Map.of("field", "log", "positional", true, "key", position, "value", value, "occurrence", occurrence));
    }

    @Test
    void aListThatDiffersStaysOrIsReplacedFromThere() {
        Small small = new Small();
        StateObject bean = bean(small);
        small.log.addAll(List.of("a", "c"));
        List<String> lines = List.of(element(0, "a", 0), element(1, "b", 0), element(2, "c", 0));
        assertEquals("UKK", importInto(bean, "log", lines, false));
        assertEquals(List.of("a", "c"), small.log);
        assertEquals("URA", importInto(bean, "log", lines, true));
        assertEquals(List.of("a", "b", "c"), small.log);
    }

    @Test
    void lostElementsReturnOnce() {
        Small small = new Small();
        StateObject bean = bean(small);
        small.log.addAll(List.of("a", "c"));
        List<String> lines = List.of(element(1, "a", 2), element(7, "z", 1));
        assertEquals("AA", importInto(bean, "log", lines, false));
        assertEquals("UU", importInto(bean, "log", lines, false));
        assertEquals(List.of("a", "a", "c", "z"), small.log);
    }

    @Test
    void aFormerNullRemovesNoElements() {
        Small small = new Small();
        StateObject bean = bean(small);
        small.lazy = new ArrayList<>(List.of("written since"));
        assertEquals("K", importInto(bean, "lazy", List.of("{\"field\":\"lazy\",\"value\":null}"), true));
        assertEquals(List.of("written since"), small.lazy);
        assertEquals("K", importInto(bean, "log", List.of("{\"field\":\"log\",\"value\":null}"), true));
        assertEquals(List.of(), small.log);
    }

    @Test
    void theCopyOfAnUnmodifiableContainerKeepsItsOrder() {
        Small small = new Small();
        List<String> lines = List.of("a", "c", "b").stream()
                .map(each -> Json.write(Map.of("field", "ranked", "key", each, "value", each)))
                .toList();
        assertEquals("AAA", importInto(bean(small), "ranked", lines, false));
        assertEquals(List.of("c", "b", "a"), List.copyOf(small.ranked));
    }

    @Test
    void aComparisonMovesNoEntryOfAnAccessOrderedMap() {
        Small small = new Small();
        StateObject bean = bean(small);
        small.recent.put("a", 1);
        small.recent.put("b", 2);
        assertEquals(
                "K", importInto(bean, "recent", List.of("{\"field\":\"recent\",\"key\":\"a\",\"value\":3}"), false));
        assertEquals(List.of("a", "b"), List.copyOf(small.recent.keySet()));
    }
}

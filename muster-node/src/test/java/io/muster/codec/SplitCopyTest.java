package io.muster.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SplitCopyTest {
    record Row(int id) {}

    static class Cell {
        int count;
    }

    List<Row> rows = new ArrayList<>(Arrays.asList(new Row(1), null));
    Map<String, Row> byName = new HashMap<>(Map.of("a", new Row(1), "z", new Row(2)));
    HashSet<Integer> numbers = new HashSet<>(List.of(100, 3, 64));
    Map<String, Row> sorted = new TreeMap<>(byName).descendingMap();
    List<Cell> cells = List.of(new Cell());

    private static TypeCodec<Object> codec(String field) throws NoSuchFieldException {
        return new Codecs().of(SplitCopyTest.class.getDeclaredField(field).getGenericType(), field);
    }

    @ParameterizedTest
    @ValueSource(strings = {"rows", "byName", "numbers", "sorted"})
    void theCopyIsWhatDecodingGaveBeforeTheValueChanged(String field) throws ReflectiveOperationException {
        Object value = SplitCopyTest.class.getDeclaredField(field).get(this);
        TypeCodec<Object> codec = codec(field);
        Object decoded = codec.decodeCopy(codec.encodeCopy(value));
        Supplier<Object> rest = codec.beginCopy(value);
        (value instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) value).clear();
        Object copy = rest.get();
        assertEquals(decoded.getClass(), copy.getClass());
        assertEquals(decoded.toString(), copy.toString());
    }

    @Test
    void onlyPlainElementsAreShared() throws NoSuchFieldException {
        assertSame(rows.getFirst(), ((List<?>) codec("rows").beginCopy(rows).get()).getFirst());
        Supplier<Object> rest = codec("cells").beginCopy(cells);
        cells.getFirst().count++;
        assertEquals(0, ((Cell) ((List<?>) rest.get()).getFirst()).count);
    }
}

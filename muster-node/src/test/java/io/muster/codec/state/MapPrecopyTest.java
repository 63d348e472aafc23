package io.muster.codec.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.LargeMap;
import io.muster.codec.Codecs;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A state that is loaded from a precopy and its changes must equal the one that they were taken from. */
class MapPrecopyTest {
    private static final int KEYS = 3_000;

    record Row(String text, int version) {}

    static final class Maps {
        final Map<Integer, Row> large = new LargeMap<>();
        final Map<Integer, Row> hashed = new HashMap<>();
        final Map<Integer, Row> linked = new LinkedHashMap<>();
        final Map<Integer, Row> sorted = new TreeMap<>(Comparator.reverseOrder());
        final Map<Integer, Row> recent = new LinkedHashMap<>(16, 0.75f, true);
        Map<Integer, Row> replaced = new HashMap<>();
        Map<Integer, Row> alias;
        int writes;

        List<Map<Integer, Row>> all() {
            return List.of(large, hashed, linked, sorted, recent, replaced);
        }
    }

    private final Maps donor = new Maps();
    private final Maps target = new Maps();
    private final LiveState from = stateOf(donor);
    private final LiveState to = stateOf(target);

    private static LiveState stateOf(Maps maps) {
        return ObjectState.find(new Codecs(), Maps.class, field -> true, "").of(maps);
    }

    private Precopy fill(List<Map<Integer, Row>> maps) {
        for (int key = 0; key < KEYS; key++) {
            for (Map<Integer, Row> map : maps) {
                map.put(key, new Row("row " + key, 0));
            }
        }
        return MapPrecopy.of(new TreeMap<>(Map.of("maps", from)));
    }

    /** Copies the precopy and then the changes, and returns the size of the latter. */
    private int transfer(Precopy precopy) throws IOException {
        ByteArrayOutputStream copy = new ByteArrayOutputStream();
        precopy.write(copy);
        Precopy.Loaded loaded = MapPrecopy.load(new ByteArrayInputStream(copy.toByteArray()), Map.of("maps", to));
        Packer changes = new Packer();
        precopy.saveChanges(() -> from.write(changes));
        loaded.loadChanges(() -> to.read(new Unpacker(changes.toByteArray())));
        for (int i = 0; i < donor.all().size(); i++) {
            Map<Integer, Row> expected = donor.all().get(i);
            assertEquals(new TreeMap<>(expected), new TreeMap<>(target.all().get(i)));
            if (expected.getClass() != HashMap.class) {
                assertEquals(
                        List.copyOf(expected.keySet()),
                        List.copyOf(target.all().get(i).keySet()),
                        "map " + i);
            }
        }
        assertEquals(donor.writes, target.writes);
        return changes.size();
    }

    private static void change(Map<Integer, Row> map, Random random) {
        int key = random.nextInt(KEYS + 200);
        switch (random.nextInt(6)) {
            case 0 -> map.remove(key);
            case 1 -> map.computeIfPresent(key, (same, row) -> new Row(row.text, row.version + 1));
            case 2 -> {
                Row row = map.remove(key);
                map.put(key, row);
            }
            case 3 -> map.keySet().removeIf(each -> each == key);
            case 4 ->
                map.entrySet().stream()
                        .filter(each -> each.getKey() == key)
                        .forEach(each -> each.setValue(new Row("set", key)));
            default -> map.put(key, new Row("put", key));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void contentAndOrderSurviveRandomChanges(int seed) throws IOException {
        Precopy precopy = fill(donor.all());
        Random random = new Random(seed);
        for (; donor.writes < 150 * seed; donor.writes++) {
            donor.all().forEach(map -> change(map, random));
        }
        transfer(precopy);
    }

    @Test
    void theChangesDoNotGrowWithTheMaps() throws IOException {
        List<Map<Integer, Row>> maps = List.of(donor.large, donor.hashed, donor.linked, donor.sorted);
        Precopy precopy = fill(maps);
        Random random = new Random(1);
        for (int i = 0; i < 10; i++) {
            maps.forEach(map -> change(map, random));
        }
        int bytes = transfer(precopy);
        assertTrue(bytes < 2_000, bytes + " bytes");
    }

    @Test
    void aMapThatWasClearedReplacedOrSharedIsSentWhole() throws IOException {
        Precopy precopy = fill(donor.all());
        donor.large.clear();
        donor.large.put(1, new Row("only", 1));
        donor.replaced = new TreeMap<>(Map.of(2, new Row("other", 2)));
        donor.alias = donor.linked;
        donor.linked.remove(7);
        transfer(precopy);
        assertSame(target.linked, target.alias);
    }

    @Test
    void aSnapshotBetweenPrecopyAndChangesDisturbsNeither() throws IOException {
        Precopy precopy = fill(List.of(donor.large));
        donor.large.remove(1);
        Map<Integer, Row> view = ((LargeMap<Integer, Row>) donor.large).freeze();
        donor.large.remove(2);
        transfer(precopy);
        assertEquals(KEYS - 1, new HashMap<>(view).size());
    }

    @Test
    void changesAreRefusedWithoutTheirPrecopy() throws IOException {
        Packer changes = new Packer();
        fill(donor.all()).saveChanges(() -> from.write(changes));
        assertThrows(MalformedValueException.class, () -> to.read(new Unpacker(changes.toByteArray())));
    }

    @Test
    void aSmallStateHasNoPrecopy() {
        assertNull(fill(List.of()));
    }

    @Test
    void aFrozenDigestIsThatOfItsMoment() {
        ObjectState fields = ObjectState.find(new Codecs(), Maps.class, field -> true, "");
        IntStream.range(0, 50_000).forEach(key -> donor.large.put(key, new Row("", key)));
        long digest = fields.digest(donor);
        assertTrue(fields.isHashedLater(donor));
        LongSupplier frozen = fields.freezeDigest(donor);
        donor.large.remove(5);
        donor.writes++;
        assertEquals(digest, frozen.getAsLong());
    }
}

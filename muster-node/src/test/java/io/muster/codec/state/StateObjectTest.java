package io.muster.codec.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.LargeMap;
import io.muster.Sensitive;
import io.muster.codec.Codecs;
import io.muster.codec.ExportedText;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.shape.ArrayShape;
import io.muster.codec.shape.ValueCodecShape;
import io.muster.codec.view.FieldView;
import io.muster.codec.view.StateObject;
import io.muster.json.JsonText;
import io.muster.spi.ValueCodec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class StateObjectTest {
    private static final int MANY = 2 * Packer.DEFERRED_MIN;

    record Key(String tenant, int id) {}

    sealed interface Payment {}

    record Card(@Sensitive String number) implements Payment {}

    static final class Node {
        long count;
        List<Node> links = new ArrayList<>();
    }

    static final class Bean {
        final Map<Integer, Payment> large = new LargeMap<>();
        final Map<String, List<String>> nested = new HashMap<>();
        final Map<Key, Node> mutable = new HashMap<>();
        final Map<@Nullable String, String> recent = new LinkedHashMap<>(4, 1, true);
        final Set<Long> ids = new TreeSet<>();
        final int[] slots = {4, 5};
        final AtomicReference<Map<String, byte[]>> swapped = new AtomicReference<>(Map.of());
        final List<AtomicReference<byte[]>> boxes = new ArrayList<>();
        final AtomicLongArray buckets = new AtomicLongArray(2);
        Optional<List<String>> optional = Optional.of(List.of("a", "b"));
        long calls;

        @Sensitive
        final List<String> tokens = new ArrayList<>(List.of("secret"));
    }

    private final Bean bean = new Bean();
    private final ObjectState state = ObjectState.find(new Codecs(), Bean.class, field -> true, "");
    private final StateObject object = new StateObject("Bean", state, bean, List::of);

    private FieldView field(String name) {
        return object.fields().get(name);
    }

    private Optional<String> find(String field, String key) {
        return field(field).find(key).map(FieldView.Entry::value);
    }

    private String export(Runnable afterCapture) throws IOException {
        return ExportedText.of(object, spooled -> {
            assertTrue(spooled < 10_000, "large immutable content is not written during the capture");
            afterCapture.run();
        });
    }

    /** Returns one member of each line of a field. */
    private static List<?> members(String export, String field, String member) {
        return export.lines()
                .map(line -> (Map<?, ?>) JsonText.parse(line, HashMap::new))
                .filter(line -> field.equals(line.get("field")))
                .map(line -> line.get(member))
                .toList();
    }

    @Test
    void anExportIsUncutMaskedAndOfOneMoment() throws IOException {
        Node node = new Node();
        bean.mutable.put(new Key("a", 1), node);
        bean.nested.put("é\n", new ArrayList<>(List.of("line")));
        bean.recent.put(null, "x".repeat(2000));
        for (int i = 0; i < MANY; i++) {
            bean.large.put(i, new Card("secret"));
            bean.ids.add((long) i);
        }
        String before = export(() -> {});
        String during = export(() -> {
            node.count++;
            bean.large.remove(1);
            assertEquals(MANY - 1, ((LargeMap<?, ?>) bean.large).freeze().size());
            bean.large.put(-1, new Card("secret"));
            bean.nested.get("é\n").clear();
            bean.ids.clear();
        });
        assertEquals(before, during);
        assertFalse(during.contains("secret"));
        assertEquals(
                Collections.nCopies(MANY, Map.of("@type", "Card", "number", "***")), members(during, "large", "value"));
        assertEquals(List.of("é\n"), members(during, "nested", "key"));
        assertEquals(List.of(List.of("line")), members(during, "nested", "value"));
        assertEquals(MANY, members(during, "ids", "value").size());
        assertEquals(List.of(Map.of("tenant", "a", "id", 1)), members(during, "mutable", "key"));
        assertEquals(List.of(Map.of("count", 0, "links", List.of())), members(during, "mutable", "value"));
        assertTrue(during.contains("\"key\":null,\"value\":\"" + "x".repeat(2000) + "\""));
        assertEquals(List.of(4, 5), members(during, "slots", "value"));
    }

    @Test
    void anExportOfADenseGraphEnds() throws IOException {
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < 15; i++) {
            nodes.add(new Node());
        }
        nodes.forEach(node -> node.links.addAll(nodes));
        bean.mutable.put(new Key("a", 1), nodes.getFirst());
        assertTrue(export(() -> {}).contains("\"(repeated)\""));
    }

    @Test
    void aLookUpConvertsTheKeyToItsType() {
        bean.large.put(7, new Card("secret"));
        bean.mutable.put(new Key("a", 1), new Node());
        bean.ids.add(3L);
        assertEquals(Optional.of("{\"@type\":\"Card\",\"number\":\"***\"}"), find("large", "7"));
        assertEquals(Optional.empty(), find("large", "8"));
        assertTrue(find("mutable", "{\"id\":1,\"tenant\":\"a\"}").isPresent());
        assertEquals(Optional.of("3"), find("ids", "3"));
        assertEquals(Optional.of("5"), find("slots", "1"));
        assertEquals(Optional.empty(), find("slots", "2"));
        for (String name : List.of("large", "mutable", "ids", "slots", "calls", "tokens")) {
            String message = assertThrows(IllegalArgumentException.class, () -> find(name, "x"))
                    .getMessage();
            assertTrue(message.contains("Bean." + name), message);
        }
    }

    @Test
    void aLookUpDoesNotReorderAMapInAccessOrder() {
        bean.recent.put("a", "1");
        bean.recent.put("b", "2");
        assertEquals(Optional.of("\"1\""), find("recent", "a"));
        assertEquals(List.of("a", "b"), List.copyOf(bean.recent.keySet()));
    }

    @Test
    void aPageBeginsAtItsOffset() {
        bean.ids.addAll(List.of(1L, 2L, 3L));
        assertEquals(List.of(new FieldView.Entry("2", "2")), field("ids").page(1, 1));
        assertEquals(List.of(new FieldView.Entry("1", "5")), field("slots").page(1, 9));
        assertEquals(List.of(), field("ids").page(3, 9));
        assertEquals(
                List.of(new FieldView.Entry("null", "\"***\"")), field("tokens").page(0, 9));
    }

    @Test
    void theContentOfAtomicAndOptionalFieldsHasKeysAndIsExportedWhole() throws IOException {
        bean.swapped.set(Map.of("a", new byte[] {1}));
        bean.boxes.add(new AtomicReference<>(new byte[] {2}));
        bean.buckets.set(1, 7);
        assertEquals(Optional.of("\"(1 bytes)\""), find("swapped", "a"));
        assertEquals(Optional.of("7"), find("buckets", "1"));
        assertEquals(
                List.of(new FieldView.Entry("1", "\"b\"")), field("optional").page(1, 9));
        String export = export(() -> {});
        assertEquals(List.of("a"), members(export, "swapped", "key"));
        assertEquals(List.of("AQ=="), members(export, "swapped", "value"));
        assertEquals(List.of(List.of("Ag==")), members(export, "boxes", "value"));
    }

    /** Fields whose size their type does not show, or tells only by counting. */
    static final class Hidden {
        final AtomicReference<List<Long>> reference = new AtomicReference<>(List.of());
        final AtomicLongArray buckets = new AtomicLongArray(ValueCount.SMALL + 1);
        Queue<Long> queue = new ConcurrentLinkedQueue<>();
    }

    @Test
    void theBoundedDigestNeverVisitsAllOfALargeAtomicVariableOrLinkedQueue() {
        Hidden hidden = new Hidden();
        ObjectState fields = ObjectState.find(new Codecs(), Hidden.class, field -> true, "");
        List<Long> many = new ArrayList<>(Collections.nCopies(ValueCount.SMALL, 1L));
        hidden.reference.set(many);
        hidden.queue.addAll(many);
        long bounded = fields.boundedDigest(hidden);
        many.set(0, 2L);
        assertEquals(bounded, fields.boundedDigest(hidden));
        hidden.buckets.set(0, 2);
        assertEquals(bounded, fields.boundedDigest(hidden));
        hidden.queue.add(2L);
        assertEquals(bounded, fields.boundedDigest(hidden));
    }

    @Test
    void aValueThatOnlyItsOwnCodecCanMeasureIsNeverSmall() {
        ValueCodec<Object> codec = new ValueCodec<>() {
            @Override
            public Class<Object> type() {
                return Object.class;
            }

            @Override
            public byte[] encode(Object value) {
                return value.toString().getBytes(StandardCharsets.UTF_8);
            }

            @Override
            public Object decode(byte[] bytes) {
                return new String(bytes, StandardCharsets.UTF_8);
            }
        };
        assertFalse(ValueCount.isSmall(
                new ArrayShape(Object.class, new ValueCodecShape(codec)), new Object[] {"of any size"}));
    }

    @Test
    void theBoundedDigestReadsSmallFieldsAndOnlyTheSizeOfLargeOnes() {
        bean.large.put(0, new Card("a"));
        assertEquals(state.digest(bean), state.boundedDigest(bean));
        for (int i = 0; i < ValueCount.SMALL; i++) {
            bean.large.put(i, new Card("a"));
        }
        bean.nested.put("one", List.of("x".repeat(1 << 20)));
        long bounded = state.boundedDigest(bean);
        bean.large.put(0, new Card("b"));
        bean.nested.put("one", List.of("y".repeat(1 << 20)));
        assertEquals(bounded, state.boundedDigest(bean));
        bean.calls++;
        assertNotEquals(bounded, state.boundedDigest(bean));
        bean.calls--;
        bean.large.remove(0);
        assertNotEquals(bounded, state.boundedDigest(bean));
    }
}

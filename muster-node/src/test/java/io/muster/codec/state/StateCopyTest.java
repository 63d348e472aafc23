package io.muster.codec.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.LargeMap;
import io.muster.codec.Codecs;
import io.muster.codec.CopyBudget;
import io.muster.codec.StateFindings;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.Wrappers;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the snapshots and digests of copies with those of the live states, which change after each copy. */
@Tag("slow")
class StateCopyTest {
    private static final int SEEDS = Integer.getInteger("copy.seeds", 10);
    private static final ObjectState WAREHOUSE = fields(Warehouse.class);

    private final CopyBudget budget = new CopyBudget(1L << 40, 0);
    private final Warehouse bean = new Warehouse();
    private final List<LiveState> states = List.of(WAREHOUSE.of(bean));

    private static ObjectState fields(Class<?> type) {
        return ObjectState.find(new Codecs(), type, field -> true, "");
    }

    private static Frozen freeze(List<LiveState> states) {
        return Objects.requireNonNull(Frozen.of(out -> {
            LiveState.Survey survey = LiveState.forSnapshot(states);
            states.forEach(state -> survey.write(state, out));
        }));
    }

    private Frozen copy(List<LiveState> live) {
        return budget.lease().capture(() -> freeze(live));
    }

    private static byte[] bytes(Frozen frozen) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        frozen.write(bytes);
        return bytes.toByteArray();
    }

    private static boolean isCopy(Frozen frozen) {
        return frozen.bytes() == 0;
    }

    private static long digest(ObjectState fields, Object instance) {
        try {
            return fields.digest(instance);
        } catch (NotEncodableException e) {
            return e.path().hashCode();
        }
    }

    @Test
    void commonValuesAreCopiedAndKeepTheirBytesAndDigests() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Warehouse.Changes changes = new Warehouse.Changes(seed);
            List<Warehouse> beans = List.of(new Warehouse(), new Warehouse());
            List<LiveState> both = beans.stream().map(WAREHOUSE::of).toList();
            for (int round = 0; round < 5; round++) {
                byte[] expected = bytes(freeze(both));
                long digest = WAREHOUSE.digest(beans.getFirst());
                Frozen copy = copy(both);
                LongSupplier later = budget.lease().capture(() -> WAREHOUSE.freezeDigest(beans.getFirst()));
                beans.forEach(changes::change);
                assertTrue(isCopy(copy), "seed " + seed);
                assertArrayEquals(expected, bytes(copy), "seed " + seed);
                assertEquals(digest, later.getAsLong(), "seed " + seed);
            }
            assertEquals(List.of("Warehouse.journal", "Warehouse.lane"), recorded(both.getFirst()));
        }
    }

    private List<String> recorded(LiveState state) {
        return IntStream.range(0, state.fields().size())
                .filter(i -> !state.fields().get(i).isCopyable()
                        || Copier.forSnapshot(
                                        state.fields().get(i).codec().shape(),
                                        state.value(i),
                                        state.initial(i),
                                        new FieldNotes(state, i, new Wrappers()),
                                        budget.lease())
                                == null)
                .mapToObj(i -> state.fields().get(i).id())
                .toList();
    }

    @Test
    void anyStateKeepsItsBytesDigestsFindingsAndFailures() {
        ObjectState fields = fields(Ordinary.class);
        int copies = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Ordinary any = new Ordinary();
            List<LiveState> live = List.of(fields.of(any));
            for (int round = 0; round < 15; round++) {
                String expected = outcome(() -> freeze(live)).get();
                long digest = digest(fields, any);
                long before = budget.used();
                Supplier<String> actual = outcome(() -> copy(live));
                copies += budget.used() > before ? 1 : 0;
                LongSupplier later = budget.lease().capture(() -> fields.freezeDigest(any));
                random.longs(20).forEach(call -> OrdinaryCalls.call(any, call));
                assertEquals(expected, actual.get(), "seed " + seed);
                assertEquals(digest, later.getAsLong(), "seed " + seed);
            }
        }
        assertTrue(copies > 5 * SEEDS, "copies: " + copies);
    }

    private static Supplier<String> outcome(Supplier<Frozen> capture) {
        try (StateFindings findings = StateFindings.ofSnapshot()) {
            Frozen frozen = capture.get();
            return () -> findings.changes() + HexFormat.of().formatHex(bytes(frozen));
        } catch (NotEncodableException e) {
            return e::toString;
        }
    }

    @Test
    void sharedObjectsKeepTheirIdentity() {
        Warehouse.Order order = new Warehouse.Order();
        bean.orders.put(1L, order);
        bean.archive.orders.put(2L, order);
        bean.lane.order = order;
        bean.lane.next = bean.lane;
        Warehouse restored = new Warehouse();
        WAREHOUSE.of(restored).read(new Unpacker(bytes(copy(states))));
        assertNotNull(restored.lane.order);
        assertSame(restored.lane.order, restored.orders.get(1L));
        assertSame(restored.lane.order, restored.archive.orders.get(2L));
        assertSame(restored.lane, restored.lane.next);
    }

    @Test
    void theRepeatsOfALargeSharedObjectEndAtTheSamePlace() {
        Warehouse.Order order = new Warehouse.Order();
        order.signature = new byte[10_000];
        for (long i = 0; i < 100; i++) {
            bean.archive.orders.put(i, order);
        }
        bean.lane.order = order;
        byte[] expected = bytes(freeze(states));
        Frozen copy = copy(states);
        assertTrue(isCopy(copy));
        assertTrue(expected.length < 1_000_000);
        assertArrayEquals(expected, bytes(copy));
    }

    @Test
    void aRecordThatCouldNotBeLoadedFailsTheSnapshotOfACopy() {
        List<Warehouse.Line> lines = new ArrayList<>(List.of(new Warehouse.Line()));
        bean.payment = new Warehouse.Split(lines, lines.getFirst());
        lines.clear();
        assertSameFailure(states);
    }

    static final class Tagged {
        final Set<Key> keys = new HashSet<>();
    }

    static final class Key {
        transient @Nullable String name;

        @Override
        public boolean equals(Object other) {
            return other instanceof Key key && Objects.equals(name, key.name);
        }

        @Override
        public int hashCode() {
            return Objects.requireNonNull(name).hashCode();
        }
    }

    @Test
    void aKeyThatCouldNotBeLoadedFailsTheSnapshotOfACopy() {
        Tagged tagged = new Tagged();
        LiveState state = fields(Tagged.class).of(tagged);
        Key key = new Key();
        key.name = "lost";
        tagged.keys.add(key);
        assertSameFailure(List.of(state));
    }

    private void assertSameFailure(List<LiveState> live) {
        Frozen copy = copy(live);
        assertEquals(
                assertThrows(NotEncodableException.class, () -> freeze(live)).getMessage(),
                assertThrows(NotEncodableException.class, () -> bytes(copy)).getMessage());
    }

    @Test
    void aChangedKeyIsTreatedAsWithoutACopy() {
        Warehouse.Label label = new Warehouse.Label(2);
        bean.labelled.put(label, new TreeMap<>());
        label.number = 1;
        assertEquals(
                outcome(() -> freeze(states)).get(), outcome(() -> copy(states)).get());
        bean.labelled.put(label, new HashMap<>());
        assertArrayEquals(bytes(freeze(states)), bytes(copy(states)));
    }

    private void fill(int lines) {
        bean.batches.add(Stream.generate(Warehouse.Line::new).limit(lines).toList());
    }

    @Test
    void copiesShareTheBudgetAndOneThatDoesNotFitHoldsNothing() {
        fill(10_000);
        CopyBudget small = new CopyBudget(800_000);
        CopyBudget.Lease first = small.lease();
        Frozen copy = first.capture(() -> freeze(states));
        assertTrue(isCopy(copy));
        long used = small.used();
        Frozen second = small.lease().capture(() -> freeze(states));
        assertFalse(isCopy(second));
        assertEquals(used, small.used());
        assertArrayEquals(bytes(second), bytes(copy));
        first.release();
        assertEquals(0, small.used());
    }

    @Test
    void aStateThatIsCopiedDoesNotCountAsLarge() {
        fill(60_000);
        try (StateFindings findings = StateFindings.ofSnapshot()) {
            findings.giveUpIfLarge();
            assertTrue(isCopy(copy(states)));
            assertNull(findings.largeField());
        }
        long whole = WAREHOUSE.bytesHashedAtOnce(bean);
        assertTrue(budget.lease().capture(() -> WAREHOUSE.bytesHashedAtOnce(bean)) < whole / 5);
        assertEquals(whole, (long) new CopyBudget(1 << 20).lease().capture(() -> WAREHOUSE.bytesHashedAtOnce(bean)));
    }

    record Price(long cents) {
        static final AtomicInteger READS = new AtomicInteger();

        @Override
        public long cents() {
            READS.incrementAndGet();
            return cents;
        }
    }

    static class Shop {
        Map<Integer, Price> prices = Map.of();
    }

    static final class Outlet extends Shop {
        List<String> brands = List.of();
    }

    static final class Chain {
        final List<Shop> shops = new ArrayList<>();
    }

    @Test
    void aSharedLargeMapIsHashedOnce() {
        Chain chain = new Chain();
        Shop shop = new Shop();
        shop.prices = new LargeMap<>();
        IntStream.range(0, 2_000).forEach(i -> shop.prices.put(i, new Price(i)));
        chain.shops.addAll(Collections.nCopies(100, shop));
        ObjectState fields = fields(Chain.class);
        long expected = fields.digest(chain);
        LongSupplier later = budget.lease().capture(() -> fields.freezeDigest(chain));
        Price.READS.set(0);
        assertEquals(expected, later.getAsLong());
        assertEquals(2_000, Price.READS.get());
    }

    @Test
    void eachRecordedReferenceToALargeListCountsAgainstTheBudget() {
        Chain chain = new Chain();
        List<LiveState> live = List.of(fields(Chain.class).of(chain));
        Outlet outlet = new Outlet();
        outlet.brands = new ArrayList<>(Collections.nCopies(10_000, "b"));
        chain.shops.addAll(Collections.nCopies(100, outlet));
        Frozen frozen = new CopyBudget(1 << 20, 0).lease().capture(() -> freeze(live));
        assertFalse(isCopy(frozen));
        assertArrayEquals(bytes(frozen), bytes(copy(live)));
    }
}

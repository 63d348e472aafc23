package io.muster.codec.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.LargeMap;
import io.muster.Replayable;
import io.muster.codec.Codecs;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.Losses;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Loads a state with classes that would lose elements of it, or would fill a new member differently on each node. */
@Tag("slow")
class ChangedBuildTest {
    /** Whether the constructors behave as those of the later build, which ignores the case of names. */
    private static final ThreadLocal<Boolean> LATER = ThreadLocal.withInitial(() -> false);

    private static String normal(String name) {
        return LATER.get() ? name.toLowerCase(Locale.ROOT) : name;
    }

    record Key(String name) {
        Key {
            name = normal(name);
        }
    }

    record Tags(List<String> names) {
        Tags {
            names = names.stream().map(ChangedBuildTest::normal).distinct().toList();
        }
    }

    static class Ring {
        Ring next = this;
        final Set<Link> links = new LinkedHashSet<>();
    }

    record Link(Key key, Ring ring) {}

    static class Store {
        final Map<String, Integer> sorted = new TreeMap<>(Comparator.comparing(ChangedBuildTest::normal));
        final Map<Key, Integer> large = new LargeMap<>();
        final List<Set<Key>> nested = new ArrayList<>();
        Set<Key> fixed;
        Set<Key> roomy;
        Tags tags;
        Ring ring;

        void fill(String field, Set<String> names) {
            List<Key> keys = names.stream().map(Key::new).toList();
            switch (field) {
                case "sorted" -> names.forEach(name -> sorted.put(name, 1));
                case "large" -> keys.forEach(key -> large.put(key, 1));
                case "nested" -> nested.add(new LinkedHashSet<>(keys));
                case "fixed" -> fixed = Set.copyOf(keys);
                case "tags" -> tags = new Tags(List.copyOf(names));
                case "roomy" -> {
                    roomy = new HashSet<>(1_024);
                    roomy.addAll(keys);
                }
                default -> {
                    ring = new Ring();
                    keys.forEach(key -> ring.links.add(new Link(key, ring)));
                }
            }
        }
    }

    @AfterEach
    void reset() {
        LATER.remove();
    }

    private static LiveState live(Object bean) {
        return ObjectState.find(new Codecs(List.of()), bean.getClass(), field -> true, "")
                .of(bean);
    }

    private static <T> byte[] save(T bean, Consumer<T> write) {
        LiveState state = live(bean);
        write.accept(bean);
        Packer out = new Packer();
        state.write(out);
        return out.toByteArray();
    }

    private static List<String> trial(Object bean, byte[] snapshot) {
        try (Losses losses = Losses.tolerate()) {
            live(bean).read(new Unpacker(snapshot));
            return losses.names();
        }
    }

    /** Outside a trial the load succeeds, and the node learns that it must keep the snapshot. */
    private static void assertReported(String field, Runnable load) {
        try (Losses losses = Losses.observe()) {
            load.run();
            assertEquals(List.of("elements of " + field), losses.names());
        }
    }

    private static void assertRefused(String text, Runnable load) {
        String message = assertThrows(MalformedValueException.class, load::run).getMessage();
        assertTrue(message.contains(text), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sorted", "large", "nested", "fixed", "roomy", "tags", "ring"})
    void aFieldIsNamedExactlyIfTwoOfItsKeysBecomeEqual(String field) {
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 20; round++) {
            Set<String> names = new TreeSet<>();
            random.ints(4, 0, 8).forEach(at -> names.add("abcdABCD".substring(at, at + 1)));
            LATER.set(false);
            byte[] snapshot = save(new Store(), store -> store.fill(field, names));
            LATER.set(true);

            if (new Tags(List.copyOf(names)).names().size() == names.size()) {
                assertEquals(List.of(), trial(new Store(), snapshot));
            } else {
                assertEquals(List.of("elements of Store." + field), trial(new Store(), snapshot));
                assertReported("Store." + field, () -> live(new Store()).read(new Unpacker(snapshot)));
            }
        }
    }

    record Keys(Set<Key> all) {}

    @Test
    void aPartOfASnapshotMethodIsNamed() {
        Parts parts = new Parts("Store", new Codecs(List.of()));
        Packer out = new Packer();
        parts.write(out, to -> to.value("keys", Keys.class, new Keys(Set.of(new Key("a"), new Key("A")))));
        LATER.set(true);

        assertReported(
                "Store.keys",
                () -> parts.read(new Unpacker(out.toByteArray()), from -> from.value("keys", Keys.class)));
    }

    static class Row {
        UUID id = UUID.randomUUID();
    }

    static class RandomRow extends Row {
        UUID token = UUID.randomUUID();
    }

    static class DatedRow extends Row {
        LocalDate day = LocalDate.now(ZoneOffset.UTC);
    }

    record RandomRecord(UUID id, UUID token) {
        RandomRecord {
            token = token == null ? UUID.randomUUID() : token;
        }
    }

    static class ReplayableRow extends Row {
        long token = Replayable.random().nextLong();
        LocalDate day = LocalDate.now(Replayable.clock());
    }

    static class Table<R> {
        R row;
    }

    static class Rows extends Table<Row> {}

    static class RandomRows extends Table<RandomRow> {}

    static class DatedRows extends Table<DatedRow> {}

    static class RandomRecords extends Table<RandomRecord> {}

    static class ReplayableRows extends Table<ReplayableRow> {}

    @Test
    void aNewMemberMustGetTheSameValueOnAllNodes() {
        byte[] snapshot = save(new Rows(), rows -> rows.row = new Row());

        assertRefused("RandomRow.token", () -> trial(new RandomRows(), snapshot));
        assertRefused("RandomRecord.token", () -> trial(new RandomRecords(), snapshot));
        assertEquals(List.of(), trial(new ReplayableRows(), snapshot));
    }

    @Test
    void theClassFileShowsThatANewMemberReadsTheClock() {
        byte[] snapshot = save(new Rows(), rows -> rows.row = new Row());

        assertRefused("DatedRow.day", () -> trial(new DatedRows(), snapshot));
    }
}

package io.muster.codec.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Dropped;
import io.muster.Sensitive;
import io.muster.codec.Codecs;
import io.muster.codec.ExportedText;
import io.muster.codec.StateFindings;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.view.StateObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Timestamp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests how the notes of a snapshot work with other builds and releases, and the reports of what they cannot keep. */
@SuppressWarnings({"JavaUtilDate", "NullableOptional"}) // applications store such values
@Tag("slow")
class StateNotesTest {
    static class User {
        static final User NOBODY = new User();

        int score;

        @Nullable
        User boss;
    }

    static class Admin extends User {
        int level = 7;

        @Sensitive
        String password = "secret";
    }

    static class Unstorable extends User {
        final Thread thread = Thread.currentThread();
    }

    static class Users {
        final Map<String, User> byId = new TreeMap<>();
        final Map<String, User> byKey = new TreeMap<>();
    }

    /** A later build. */
    @Dropped("byId")
    static class Keys {
        final Map<String, User> byKey = new TreeMap<>();
    }

    record Price(long cents) {
        Price {
            cents *= 100;
        }
    }

    record Team(List<String> names) {
        Team {
            Objects.checkIndex(0, names.size());
        }
    }

    static class Odd {
        final List<Price> prices = new ArrayList<>();
        Team team = new Team(new ArrayList<>(List.of("ann")));

        @Nullable
        Optional<String> name = Optional.empty();

        final Set<List<Integer>> keys = new HashSet<>();
        Collection<Integer> numbers = new ArrayList<>();
        Set<Integer> sorted = new TreeSet<>(Comparator.comparingInt(i -> i % 3));
        Date date = new Date(0);
        User user = new User();
        Map.Entry<Integer, Integer> entry = Map.entry(0, 0);
    }

    private static ObjectState stateOf(Object bean) {
        return ObjectState.find(new Codecs(List.of()), bean.getClass(), field -> true, "");
    }

    private static LiveState live(Object bean) {
        return stateOf(bean).of(bean);
    }

    private static byte[] save(LiveState state) {
        Packer out = new Packer();
        state.write(out);
        return out.toByteArray();
    }

    private static byte[] users(User byId, User byKey) {
        Users users = new Users();
        LiveState state = live(users);
        users.byId.put("a", byId);
        users.byKey.put("k", byKey);
        return save(state);
    }

    private static <T> T restore(T bean, byte[] snapshot) {
        Unpacker in = new Unpacker(snapshot);
        live(bean).read(in);
        in.finish();
        return bean;
    }

    /** The bytes that releases without notes write for two users. */
    private static final String IDS = "aa55736572732e62794964" + "ab55736572732e62794b6579";

    private static final String VALUES = "81a16182a4626f7373c0a573636f726500" + "81a16b82a4626f7373c0a573636f726500";

    @Test
    void aStateThatNeedsNoNotesKeepsItsBytes() {
        assertEquals("92" + IDS + VALUES, HexFormat.of().formatHex(users(new User(), new User())));
        Users restored = restore(new Users(), HexFormat.of().parseHex("92" + IDS + VALUES));
        assertNotSame(restored.byId.get("a"), restored.byKey.get("k"));
    }

    @Test
    void notesLookLikeOneMoreFieldBeforeTheUnchangedValues() {
        User user = new User();
        String notes = "92" + "91920301" + "91920301";
        assertEquals(
                "93" + "a6406e6f746573" + IDS + notes + VALUES, HexFormat.of().formatHex(users(user, user)));
    }

    @Test
    void aSharedObjectSurvivesTheRemovalOfItsFirstField() {
        Users users = new Users();
        LiveState state = live(users);
        User user = new Admin();
        user.score = 3;
        users.byId.put("a", user);
        users.byKey.putAll(Map.of("k", user, "l", user));
        Keys keys = restore(new Keys(), save(state));
        assertSame(keys.byKey.get("k"), keys.byKey.get("l"));
        assertEquals(3, ((Admin) Objects.requireNonNull(keys.byKey.get("l"))).score);
    }

    @Test
    void aLargeSharedIndexIsCapturedForTheBackground() {
        Users users = new Users();
        LiveState state = live(users);
        for (int i = 0; i < 2 * Packer.DEFERRED_MIN; i++) {
            users.byKey.put("k" + i, users.byId.computeIfAbsent("a" + i, id -> new User()));
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Objects.requireNonNull(Frozen.of(state::write)).write(bytes);
        Users restored = restore(new Users(), bytes.toByteArray());
        restored.byId.forEach((id, user) -> assertSame(user, restored.byKey.get(id.replace('a', 'k'))));
    }

    @Test
    void aSnapshotLoadsNoClassThatDoesNotExtendTheDeclaredOne() {
        String text = new String(users(new Admin(), new User()), StandardCharsets.ISO_8859_1);
        for (String other : List.of("$Users", "$Nopes")) {
            byte[] changed = text.replace("$Admin", other).getBytes(StandardCharsets.ISO_8859_1);
            String message = assertThrows(MalformedValueException.class, () -> restore(new Users(), changed))
                    .toString();
            assertTrue(message.contains(other + ", which this build lacks as a subclass"), message);
        }
    }

    @Test
    void anExportShowsTheFieldsOfASubclass() throws IOException {
        Users users = new Users();
        users.byId.put("a", new Admin());
        String text = ExportedText.of(new StateObject("users", stateOf(users), users, List::of));
        assertTrue(text.contains("\"level\":7"), text);
        assertFalse(text.contains("secret"), text);
    }

    private static Arguments report(String field, String text, Consumer<Odd> write) {
        return Arguments.of(field, text, write);
    }

    static Stream<Arguments> reports() {
        return Stream.of(
                report("numbers", "becomes a copy", odd -> odd.numbers = new ArrayList<>(List.of(1, 2)).subList(0, 1)),
                report("numbers", "becomes a copy", odd -> odd.numbers = new TreeMap<>(Map.of(1, 1)).values()),
                report("numbers", "becomes a plain collection", odd -> odd.numbers = new ArrayBlockingQueue<>(2)),
                report(
                        "numbers",
                        "custom comparator",
                        odd -> odd.numbers = new TreeSet<>(Comparator.comparingInt(i -> -i))),
                report(
                        "sorted",
                        "gets the comparator",
                        odd -> odd.sorted = new TreeSet<>(Comparator.comparingInt(i -> -i))),
                report("prices", "is changed by a constructor", odd -> odd.prices.add(new Price(1))),
                report("team", "the restore would fail", odd -> odd.team.names().clear()),
                report("name", "becomes empty", odd -> odd.name = null),
                report("date", "becomes a java.util.Date", odd -> odd.date = new Timestamp(1)),
                report("user", "the constant User.NOBODY", odd -> odd.user = User.NOBODY),
                report("user", "without a permanent name", odd -> odd.user = new User() {}),
                report("user", "Unstorable.thread", odd -> odd.user = new Unstorable()),
                report(
                        "entry",
                        "no longer follows its map",
                        odd -> odd.entry = new TreeMap<>(Map.of(1, 1))
                                .entrySet()
                                .iterator()
                                .next()),
                report("keys", "a key has changed", odd -> {
                    List<Integer> key = new ArrayList<>();
                    odd.keys.add(key);
                    key.add(1);
                }));
    }

    @ParameterizedTest
    @MethodSource("reports")
    void anInspectionNamesWhatASnapshotCannotKeep(String field, String text, Consumer<Odd> write) {
        Odd odd = new Odd();
        LiveState state = live(odd);
        assertEquals(List.of(), inspect(state));
        write.accept(odd);
        List<String> found = inspect(state);
        assertEquals(1, found.size(), found::toString);
        assertTrue(
                found.getFirst().startsWith("Odd." + field) && found.getFirst().contains(text), found::toString);
    }

    private static List<String> inspect(LiveState state) {
        try (StateFindings findings = StateFindings.ofInspection()) {
            state.inspect();
            return Stream.concat(findings.failures().stream(), findings.changes().stream())
                    .toList();
        }
    }
}

package io.muster.codec.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Replayable;
import io.muster.codec.Codecs;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Unpacker;
import io.muster.scope.ProbeScope;
import io.muster.spi.ValueCodec;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A build loads what it has saved, and saves nothing that it could not load. */
class SameBuildTest {
    private static final Instant THEN = Instant.parse("2020-02-03T04:05:06Z");

    static class Holder<T> {
        T value;
    }

    static LiveState live(Object bean, ValueCodec<?>... codecs) {
        return ObjectState.find(
                        new Codecs(List.of(codecs)).forBeans(List.of(SameBuildTest.class)),
                        bean.getClass(),
                        field -> true,
                        "")
                .of(bean);
    }

    static <T> byte[] save(Holder<T> bean, T value, ValueCodec<?>... codecs) {
        LiveState state = live(bean, codecs);
        bean.value = value;
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Frozen.of(state::write).write(bytes);
        return bytes.toByteArray();
    }

    static <T> T load(Holder<T> bean, byte[] snapshot) {
        live(bean).read(new Unpacker(snapshot));
        return bean.value;
    }

    static void assertUnsavable(String type, Runnable save) {
        String message = assertThrows(NotEncodableException.class, save::run).getMessage();
        assertTrue(message.contains("Holder.value") && message.contains(type + " that cannot be read back"), message);
    }

    private static void require(boolean valid) {
        if (!valid) {
            throw new IllegalArgumentException("invalid");
        }
    }

    sealed interface Timed {}

    record Offer(Instant until) implements Timed {
        Offer {
            require(until.isAfter(Replayable.now()));
        }
    }

    record Booking(LocalDate day) implements Timed {
        Booking {
            LocalDate today = LocalDate.now(Replayable.clock());
            require(day.isAfter(today.plusDays(2)) && day.isBefore(today.plusDays(30)));
        }
    }

    record Stamp(Instant at) implements Timed {
        Stamp {
            at = Replayable.now();
        }
    }

    record Ticket(long until, boolean expired) implements Timed {
        Ticket {
            expired = until < Replayable.clock().millis();
        }
    }

    static class Times extends Holder<List<Timed>> {}

    @Test
    void noClockRejectsOrChangesAStoredRecord() {
        List<Timed> stored = new ProbeScope()
                .at(THEN.toEpochMilli(), false)
                .run(() -> List.of(
                        new Offer(THEN.plusSeconds(5)),
                        new Booking(LocalDate.of(2020, 2, 10)),
                        new Stamp(THEN),
                        new Ticket(THEN.toEpochMilli() + 9, false)));
        assertEquals(stored, load(new Times(), save(new Times(), stored)));

        TypeCodec<Timed> ofService = new Codecs().of(Timed.class, "value");
        for (Timed each : stored.subList(0, 2)) {
            assertEquals(each, ofService.decodeStored(ofService.encodeStored(each)));
        }
    }

    record Team(List<String> names) {
        Team {
            require(!names.isEmpty());
        }
    }

    static class Teams extends Holder<Team> {}

    @Test
    void aRecordThatItsConstructorNowRejectsIsNotSaved() {
        Team team = new Team(new ArrayList<>(List.of("ann")));
        assertEquals(team, load(new Teams(), save(new Teams(), team)));
        team.names().clear();
        assertUnsavable("Team", () -> save(new Teams(), team));
        assertThrows(
                NotEncodableException.class,
                () -> new Codecs().of(Team.class, "").encodeStored(team));
    }

    record Code(String text) {
        Code {
            require(text.length() == 2);
            text = "#" + text;
        }
    }

    static class Codes extends Holder<List<Code>> {}

    @Test
    void valuesThatAreEncodedLaterAreReadBackToo() {
        assertUnsavable("Code", () -> save(new Codes(), new ArrayList<>(Collections.nCopies(2_000, new Code("ab")))));
    }

    static class Person {
        String name = "";
    }

    record Club(List<Person> members, Person head) {
        Club {
            require(members.contains(head));
        }
    }

    static class Clubs extends Holder<Club> {}

    @Test
    void aConstructorMayRelyOnTheIdentityOfItsArguments() {
        Person head = new Person();
        Club club = load(new Clubs(), save(new Clubs(), new Club(List.of(head), head)));
        assertSame(club.head(), club.members().getFirst());
    }

    record Broken(Class<Person> type) implements ValueCodec<Person> {
        @Override
        public byte[] encode(Person value) {
            return new byte[0];
        }

        @Override
        public Person decode(byte[] bytes) {
            throw new IllegalStateException("no bytes");
        }
    }

    @Test
    void aValueThatItsCodecRejectsIsNotSaved() {
        assertUnsavable("Person", () -> save(new Holder<Person>() {}, new Person(), new Broken(Person.class)));
    }

    static final class Key {
        String name;
        String note;

        Key(String name) {
            this.name = name;
            this.note = name;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Key key && key.name.equals(name);
        }

        @Override
        public int hashCode() {
            return name.hashCode();
        }

        private Key() {}
    }

    static class Index extends Holder<Map<Key, Integer>> {}

    @Test
    void aKeyThatCannotBeHashedIsNotSaved() {
        Key key = new Key("a");
        Map<Key, Integer> map = new HashMap<>(Map.of(key, 1));
        key.name = null;
        assertUnsavable("Key", () -> save(new Index(), map));
    }

    @Test
    void aKeyThatWasChangedAndPutAgainKeepsItsLastValue() {
        for (String before : List.of("a", "c")) {
            Key key = new Key(before);
            Map<Key, Integer> map = new HashMap<>(Map.of(key, 1));
            key.name = "b";
            map.put(key, 2);
            assertEquals(Map.of(key, 2), load(new Index(), save(new Index(), map)));
        }
    }

    record Keys(Set<Key> all) {}

    @Test
    void aServiceReadsAValueWhoseKeysHaveBecomeEqual() {
        TypeCodec<Keys> codec = new Codecs().of(Keys.class, "value");
        Key key = new Key("a");
        Keys twice = new Keys(new HashSet<>(Set.of(key)));
        Keys two = new Keys(new HashSet<>(Set.of(key, new Key("b"))));
        key.name = "b";
        twice.all().add(key);

        assertEquals(Set.of(key), codec.decodeStored(codec.encodeStored(two)).all());
        // Released versions have stored both entries.
        assertEquals(Set.of(key), codec.decodeStored(codec.encode(twice)).all());
    }
}

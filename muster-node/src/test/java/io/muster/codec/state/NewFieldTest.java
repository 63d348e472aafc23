package io.muster.codec.state;

import static io.muster.codec.state.SameBuildTest.load;
import static io.muster.codec.state.SameBuildTest.save;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Replayable;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.state.SameBuildTest.Holder;
import io.muster.codec.type.Losses;
import io.muster.scope.ProbeScope;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Adds fields to a stored class that has no constructor without parameters. */
class NewFieldTest {
    static class Row {
        final String name;

        Row(String name) {
            this.name = name;
        }
    }

    static class Rich extends Row {
        boolean active = true;
        char grade = 'b';
        short floor = -300;
        long limit = 5_000_000_000L;
        double rate = 0.25;
        Integer tries = 100_000;
        ZoneOffset zone = ZoneOffset.UTC;
        Duration pause = Duration.ofSeconds(3).plusMillis(1);
        List<String> tags = new ArrayList<>(List.of("new"));
        UUID token = Replayable.randomUUID();
        String given;
        int maybe;

        Rich(String name, String given) {
            super(name);
            this.given = given.strip();
            if (name.isEmpty()) {
                maybe = 7;
            }
        }
    }

    static class Matching extends Row {
        boolean active = true;

        Matching(String name, boolean active) {
            super(name);
            this.active = active;
        }
    }

    static class Derived extends Row {
        int length = name.length();

        Derived(String name) {
            super(name);
        }
    }

    static class Drawn extends Row {
        UUID token = UUID.randomUUID();

        Drawn(String name) {
            super(name);
        }
    }

    private static <T> T trial(Holder<T> bean) {
        return trial(bean, save(new Holder<Row>() {}, new Row("ann")));
    }

    @SuppressWarnings("try") // it only marks the load as a trial
    private static <T> T trial(Holder<T> bean, byte[] snapshot) {
        try (Losses _ = Losses.tolerate()) {
            return new ProbeScope().run(() -> load(bean, snapshot));
        }
    }

    @Test
    void aNewFieldGetsTheValueOfItsInitializer() {
        Rich row = trial(new Holder<Rich>() {});
        assertEquals(
                "[ann, true, b, -300, 5000000000, 0.25, 100000, Z, PT3.001S, [new], null, 0]",
                Arrays.toString(new Object[] {
                    row.name,
                    row.active,
                    row.grade,
                    row.floor,
                    row.limit,
                    row.rate,
                    row.tries,
                    row.zone,
                    row.pause,
                    row.tags,
                    row.given,
                    row.maybe
                }));
        assertEquals(new ProbeScope().run(Replayable::randomUUID), row.token);
        assertTrue(trial(new Holder<Matching>() {}).active);
    }

    @Test
    void aTrialNamesAFieldThatCannotGetIt() {
        Map.<String, Holder<?>>of("Derived.length", new Holder<Derived>() {}, "Drawn.token", new Holder<Drawn>() {})
                .forEach((field, bean) -> {
                    String message = assertThrows(MalformedValueException.class, () -> trial(bean))
                            .getMessage();
                    assertTrue(message.contains(field), message);
                });
    }

    static class Ring {
        List<Ring> next = new ArrayList<>();
    }

    static class Spare {
        List<Spare> next = new ArrayList<>();
        Ring spare = new Ring();

        Spare(Spare first) {
            next.add(first);
        }
    }

    static class MatchingSpare {
        List<MatchingSpare> next;
        Ring spare = new Ring();

        MatchingSpare(List<MatchingSpare> next, Ring spare) {
            this.next = next;
            this.spare = spare;
        }
    }

    static class Rooted {
        List<Rooted> next = new ArrayList<>();
        Rooted root = this;

        Rooted(Rooted first) {
            next.add(first);
        }
    }

    @Test
    void aNewLinkInACycleGetsItsValueOrIsNamed() {
        Ring ring = new Ring();
        ring.next.add(ring);
        byte[] snapshot = save(new Holder<Ring>() {}, ring);

        Spare loaded = trial(new Holder<Spare>() {}, snapshot);
        assertEquals(List.of(loaded), loaded.next);
        assertEquals(List.of(), loaded.spare.next);
        assertEquals(List.of(), trial(new Holder<MatchingSpare>() {}, snapshot).spare.next);
        String message = assertThrows(MalformedValueException.class, () -> trial(new Holder<Rooted>() {}, snapshot))
                .getMessage();
        assertTrue(message.contains("Rooted.root"), message);
    }

    @Test
    void withoutATrialNoReplicaDrawsItsOwnValue() {
        byte[] snapshot = save(new Holder<Row>() {}, new Row("ann"));
        assertNull(load(new Holder<Drawn>() {}, snapshot).token);
        assertTrue(load(new Holder<Rich>() {}, snapshot).active);
    }
}

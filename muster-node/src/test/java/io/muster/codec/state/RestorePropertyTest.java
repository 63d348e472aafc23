package io.muster.codec.state;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.codec.Codecs;
import io.muster.codec.StateFindings;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.testing.scale.FirstSeed;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Makes the same random calls on a plain bean and on one that is saved and restored at random points. Both must give
 * the same results and exceptions, unless the snapshot has reported a field.
 */
@Tag("slow")
class RestorePropertyTest {
    private static final int CALLS = 300;
    private static final ObjectState STATE = ObjectState.find(new Codecs(), Ordinary.class, field -> true, "");

    @Test
    void aRestoredBeanBehavesLikeAPlainOne() {
        check(FirstSeed.VALUE, 20);
    }

    @Test
    @Tag("deep")
    void aRestoredBeanBehavesLikeAPlainOneForManySeeds() {
        check(FirstSeed.VALUE + 20, 300);
    }

    @Test
    void aSharedWrapperThatIsEqualOnlyToItselfIsReported() {
        Ordinary bean = new Ordinary();
        bean.collection = Collections.unmodifiableCollection(bean.numbers);
        bean.lateCollection = bean.collection;
        assertNull(save(STATE.of(bean), false));

        bean.collection = Collections.unmodifiableList(bean.numbers);
        bean.lateCollection = bean.collection;
        assertNotNull(save(STATE.of(bean), false));
    }

    private static void check(long first, int seeds) {
        int restores = 0;
        for (long seed = first; seed < first + seeds; seed++) {
            restores += run(seed);
        }
        assertTrue(restores >= seeds * 10, "too many snapshots were reported: " + restores);
    }

    /** Returns the number of restores. */
    private static int run(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Ordinary plain = new Ordinary();
        Ordinary restored = new Ordinary();
        LiveState state = STATE.of(restored);
        List<Long> calls = new ArrayList<>();
        int restores = 0;
        for (int i = 0; i < CALLS; i++) {
            String where = "seed " + seed + ", call " + i;
            long call = random.nextLong();
            calls.add(call);
            assertEquals(OrdinaryCalls.call(plain, call), OrdinaryCalls.call(restored, call), where);
            byte[] snapshot = random.nextInt(15) == 0 ? save(state, random.nextBoolean()) : null;
            if (snapshot == null) {
                continue;
            }
            compare(plain, restored, where);
            // A restart has made none of the calls, a lagging replica some, and a rollback all.
            int kind = random.nextInt(3);
            if (kind < 2) {
                restored = new Ordinary();
                state = STATE.of(restored);
                for (long earlier : calls.subList(0, kind * random.nextInt(calls.size()))) {
                    OrdinaryCalls.call(restored, earlier);
                }
            }
            Unpacker in = new Unpacker(snapshot);
            LiveState target = state;
            assertDoesNotThrow(() -> target.read(in), where);
            in.finish();
            compare(plain, restored, where + ", restore");
            restores++;
        }
        return restores;
    }

    /** Returns a snapshot, or null if a field was reported. */
    private static byte @Nullable [] save(LiveState state, boolean inBackground) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (StateFindings findings = StateFindings.ofSnapshot()) {
            if (inBackground) {
                Objects.requireNonNull(Frozen.of(state::write)).write(bytes);
            } else {
                Packer out = new Packer(bytes);
                state.write(out);
                out.flush();
            }
            findings.changes().forEach(change -> assertTrue(change.startsWith("Ordinary."), change));
            return findings.changes().isEmpty() ? bytes.toByteArray() : null;
        } catch (NotEncodableException e) {
            assertTrue(e.path().startsWith("Ordinary."), e.getMessage());
            return null;
        }
    }

    private static void compare(Ordinary plain, Ordinary restored, String where) {
        for (StateField field : STATE.fields()) {
            assertEquals(describe(field.value(plain)), describe(field.value(restored)), where + ", " + field.id());
        }
    }

    /** Returns the classes and the content of a value, in iteration order. */
    private static String describe(@Nullable Object value) {
        List<@Nullable Object> parts = new ArrayList<>();
        switch (value) {
            case null -> {
                return "null";
            }
            case Map<?, ?> map ->
                map.forEach((key, element) -> {
                    parts.add(key);
                    parts.add(element);
                });
            case Collection<?> collection -> collection.forEach(parts::add);
            case Optional<?> optional -> parts.add(optional.orElse(null));
            case AtomicReference<?> reference -> parts.add(reference.get());
            case AtomicReferenceArray<?> array ->
                IntStream.range(0, array.length()).forEach(i -> parts.add(array.get(i)));
            case Map.Entry<?, ?> entry -> {
                return describe(entry.getKey()) + "=" + describe(entry.getValue());
            }
            case Object array
            when array.getClass().isArray() ->
                IntStream.range(0, Array.getLength(array)).forEach(i -> parts.add(Array.get(array, i)));
            case Object own
            when own.getClass().getNestHost() == Ordinary.class && !(own instanceof Enum) -> addFields(own, parts);
            default -> {
                return value instanceof Integer
                        ? value.toString()
                        : value.getClass().getSimpleName() + " " + value;
            }
        }
        // Code cannot name the private classes of the JDK.
        boolean named = Modifier.isPublic(value.getClass().getModifiers())
                || value.getClass().getClassLoader() != null;
        return (named ? value.getClass().getSimpleName() : "")
                + parts.stream().map(RestorePropertyTest::describe).toList();
    }

    private static void addFields(Object value, List<@Nullable Object> parts) {
        for (Class<?> type = value.getClass(); type.getClassLoader() != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                try {
                    field.setAccessible(true);
                    parts.add(field.get(value));
                } catch (IllegalAccessException e) {
                    throw new IllegalStateException(e);
                }
            }
        }
    }
}

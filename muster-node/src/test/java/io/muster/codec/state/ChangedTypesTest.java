package io.muster.codec.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Formerly;
import io.muster.codec.ArgumentsCodec;
import io.muster.codec.Codecs;
import io.muster.codec.StoredTypes;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.shape.StoredNames;
import io.muster.codec.shape.Subclasses;
import io.muster.codec.state.TypeSamples.Sample;
import io.muster.codec.type.MemberAccess;
import io.muster.codec.type.RemovedMembers;
import io.muster.testing.scale.Timeouts;
import java.lang.reflect.Field;
import java.lang.reflect.Type;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that a changed type is converted or refused, and never misread. */
class ChangedTypesTest {
    private final Codecs codecs = new Codecs().forBeans(List.of(Bean.class));

    /** Writes a value with one codec, and reads it with another. */
    private interface Channel {
        @Nullable
        Object reread(TypeCodec<Object> from, Object value, TypeCodec<Object> to);
    }

    /** The state of a bean. The codec gives the field its type. */
    static final class Bean {
        @Nullable
        Object value;
    }

    private TypeCodec<Object> codec(Type type) {
        return codecs.of(type, "value");
    }

    private StoredTypes described(Type type) {
        SortedMap<String, List<TypeCodec<?>>> places = new TreeMap<>();
        places.put("place", List.of(codec(type)));
        return StoredTypes.decode(StoredTypes.of(places).encode());
    }

    private List<String> misread(Type from, Type to) {
        return described(from).misreadBy(described(to));
    }

    @Test
    void noPairOfTypesMisreadsAValue() {
        checkAllPairs((from, value, to) -> to.decode(from.encodeInAnyOrder(value)));
    }

    @Test
    void noPairOfTypesMisreadsAnArgument() {
        checkAllPairs(
                (from, value, to) -> arguments(to).decode(arguments(from).encodeInAnyOrder(new Object[] {value}))[0]);
    }

    @Test
    void noPairOfTypesMisreadsAFieldOfState() throws Exception {
        Map<TypeCodec<?>, LiveState> states = new HashMap<>();
        Bean bean = new Bean();
        Field field = Bean.class.getDeclaredField("value");
        Function<TypeCodec<Object>, LiveState> state = codec -> states.computeIfAbsent(codec, absent -> {
            bean.value = codec.immutable() ? codec.shape().missing() : null;
            return new LiveState(
                    List.of(new StateField(field, codec)),
                    bean,
                    new RemovedMembers(Bean.class),
                    new Subclasses(new Codecs().shapes()::detached, null));
        });
        checkAllPairs((from, value, to) -> {
            LiveState writer = state.apply(from);
            LiveState reader = state.apply(to);
            Packer out = new Packer();
            bean.value = value;
            writer.write(out);
            reader.read(new Unpacker(out.toByteArray()));
            return bean.value;
        });
    }

    private ArgumentsCodec arguments(TypeCodec<Object> codec) {
        return codecs.arguments(new Type[] {codec.type()}, new String[] {"value"}, "method");
    }

    /** Most pairs are refused, and exceptions are much cheaper on the short stack of a new thread. */
    private void checkAllPairs(Channel channel) {
        assertEquals(Set.of(), assertTimeoutPreemptively(Timeouts.minutes(5), () -> misreadPairs(channel)));
    }

    private Set<String> misreadPairs(Channel channel) {
        List<Sample> samples = TypeSamples.all();
        List<TypeCodec<Object>> all =
                samples.stream().map(sample -> codec(sample.type())).toList();
        List<StoredTypes> types =
                samples.stream().map(sample -> described(sample.type())).toList();
        Set<String> misread = new TreeSet<>();
        for (int from = 0; from < all.size(); from++) {
            assertEquals(List.of(), types.get(from).misreadBy(types.get(from)));
            for (int to = 0; to < all.size(); to++) {
                if (!types.get(from).misreadBy(types.get(to)).isEmpty()) {
                    continue;
                }
                for (Object value : samples.get(from).values()) {
                    try {
                        if (!meaning(value).equals(meaning(channel.reread(all.get(from), value, all.get(to))))) {
                            misread.add(all.get(from) + " as " + all.get(to));
                        }
                    } catch (MalformedValueException refused) {
                        assertTrue(from != to, refused::toString);
                    }
                }
            }
        }
        return misread;
    }

    /** Returns what a value means, whichever of the types that convert into each other it has. */
    private static Object meaning(@Nullable Object value) {
        return switch (value) {
            case null -> Optional.empty();
            case Optional<?> optional -> meaning(optional.orElse(null));
            case Float number -> number.doubleValue();
            case Number number
            when number instanceof Byte
                    || number instanceof Short
                    || number instanceof Integer
                    || number instanceof AtomicLong -> number.longValue();
            case Enum<?> constant -> constant.name();
            case Locale locale -> locale.toLanguageTag();
            case ZoneOffset offset -> offset;
            case Object text
            when text instanceof URI || text instanceof Currency || text instanceof ZoneId -> text.toString();
            case Date date -> date.toInstant();
            case byte[] bytes -> Map.entry("bytes", Arrays.toString(bytes));
            case long[] numbers -> Arrays.stream(numbers).boxed().toList();
            case Collection<?> elements ->
                elements.stream().map(ChangedTypesTest::meaning).toList();
            case Map<?, ?> map ->
                map.entrySet().stream()
                        .collect(
                                Collectors.toMap(entry -> meaning(entry.getKey()), entry -> meaning(entry.getValue())));
            case TypeSamples.Partial partial -> Map.of("due", partial.due);
            case TypeSamples.Ring ring -> Map.of("due", ring.due);
            case Record record ->
                Arrays.stream(record.getClass().getDeclaredFields())
                        .collect(Collectors.toMap(
                                field -> StoredNames.of(field.getName(), field).stored(),
                                field -> meaning(MemberAccess.getter(field).get(record))));
            default -> value;
        };
    }

    record Old(int count, float share, Date at, String size, long id, Set<Long> ids, List<Long> all, long text) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record New(
            long count,
            double share,
            Instant at,
            TypeSamples.Size size,
            Optional<Long> id,
            List<Long> ids,
            long[] all,
            String text) {}

    @Test
    void aChangeThatConvertsOrFailsToDecodeIsNotReported() {
        assertEquals(List.of(), misread(Old.class, New.class));
        assertEquals(List.of("Old.at from Instant to Date", "Old.ids from List to Set"), misread(New.class, Old.class));
    }

    record Order(List<Order> parts, LocalDateTime due) {}

    record Purchase(List<Purchase> parts, @Formerly("due") Instant at) {}

    @Test
    void aReportNamesTheInnermostMemberOrElseThePlace() {
        assertEquals(List.of("Purchase.at from LocalDateTime to Instant"), misread(Order.class, Purchase.class));
        assertEquals(List.of("place from Instant to Duration"), misread(Instant.class, Duration.class));
    }

    @Test
    void aDamagedDescriptionIsRefusedOrComparable() {
        byte[] bytes = described(New.class).encode();
        assertArrayEquals(bytes, new ChangedTypesTest().described(New.class).encode());
        StoredTypes other = described(Old.class);
        for (int at = 0; at < bytes.length; at++) {
            for (int value = -1; value < 12; value++) {
                byte[] damaged = bytes.clone();
                damaged[at] = (byte) value;
                try {
                    StoredTypes decoded = StoredTypes.decode(damaged);
                    assertTrue(decoded.misreadBy(other).size()
                                    + other.misreadBy(decoded).size()
                            <= 40);
                } catch (MalformedValueException refused) {
                    assertTrue(refused.position() <= bytes.length);
                }
            }
        }
    }

    @Test
    void aLocalTimeOfDayIsNoNanosecondOfAnInstant() {
        byte[] bytes = codec(LocalDateTime.class).encode(LocalDateTime.of(2030, 1, 1, 12, 0));
        assertThrows(MalformedValueException.class, () -> codec(Instant.class).decode(bytes));
        assertThrows(MalformedValueException.class, () -> codec(Duration.class).decode(bytes));
    }

    @Test
    void theFailureToDecodeNamesTheInnermostMemberAndTheRemedy() {
        record Numbered(long id) {}
        record Named(String id) {}
        record Before(List<Numbered> lines) {}
        record After(List<Named> lines) {}
        byte[] bytes = codec(Before.class).encode(new Before(List.of(new Numbered(7))));
        assertEquals(
                "value: at byte 12: string expected, found format 0x7. If the type of Named.id has changed, restore it,"
                        + " or add a member with a new name and convert",
                assertThrows(
                                MalformedValueException.class,
                                () -> codec(After.class).decode(bytes))
                        .getMessage());
    }

    static final class Till {
        long total;
    }

    @Formerly("Till")
    static final class Register {
        String total = "";
    }

    @Test
    void theFailureToRestoreNamesTheFieldAndTheRemedy() {
        Packer out = new Packer();
        ObjectState.find(codecs, Till.class, field -> true, "Till")
                .of(new Till())
                .write(out);
        LiveState state = ObjectState.find(codecs, Register.class, field -> true, "Register")
                .of(new Register());
        String message = String.valueOf(
                assertThrows(MalformedValueException.class, () -> state.read(new Unpacker(out.toByteArray())))
                        .getMessage());
        assertTrue(message.matches(".*Register.total.*If the type of this field has changed, restore it.*"), message);
    }
}

package io.muster.codec.type;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.codec.Codecs;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Currency;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ZonedTimesTest {
    private final TypeCodec<ZonedDateTime> times = new Codecs().of(ZonedDateTime.class, "time");

    record Positive(int value) {
        Positive {
            if (value < 0) {
                throw new IllegalArgumentException("negative");
            }
        }
    }

    record Any(int value) {}

    /** Encodes a time as a JDK with other zone rules has. */
    private static byte[] stored(LocalDateTime local, ZoneOffset offset, String zone) {
        Packer out = new Packer();
        out.tuple(4);
        out.integer(local.toLocalDate().toEpochDay());
        out.integer(local.toLocalTime().toNanoOfDay());
        out.integer(offset.getTotalSeconds());
        out.string(zone);
        return out.toByteArray();
    }

    @ParameterizedTest
    @CsvSource({
        "2030-07-01T09:00:00.000000007, +02:00, Europe/Oslo",
        "2030-07-01T09:00, +01:00, Europe/Oslo",
        "2030-03-31T02:30, +01:00, Europe/Oslo",
        "1890-01-01T00:00, -03:17:20, Europe/Oslo",
        "2030-07-01T09:00, -03:00, America/Unheard_Of",
        "2030-07-01T09:00, +05:30, +05:30"
    })
    void aStoredTimeKeepsItsInstantOffsetAndZone(LocalDateTime local, ZoneOffset offset, String zone) {
        byte[] bytes = stored(local, offset, zone);
        ZonedDateTime read = times.decode(bytes);
        assertEquals(local.atOffset(offset), read.toOffsetDateTime());
        assertEquals(zone, read.getZone().getId());
        assertArrayEquals(bytes, times.encode(read));
        assertEquals(read, ZonedTimes.parse(read.toString()));
    }

    @Test
    void anUnknownZoneKeepsItsIdAndAMalformedOneIsRefused() {
        TypeCodec<String> texts = new Codecs().of(String.class, "text");
        TypeCodec<ZoneId> zones = new Codecs().of(ZoneId.class, "zone");
        assertEquals(
                "America/Unheard_Of",
                zones.decode(texts.encode("America/Unheard_Of")).getId());
        assertThrows(MalformedValueException.class, () -> zones.decode(texts.encode("no zone")));
    }

    @Test
    void computingWithAnUnknownZoneIsNoResultButLookingOneUpIs() {
        ZonedDateTime time =
                times.decode(stored(LocalDateTime.of(2030, 7, 1, 9, 0), ZoneOffset.UTC, "America/Unheard_Of"));
        Exception used = new IllegalStateException(
                assertThrows(DateTimeException.class, () -> assertEquals(time, time.plusDays(1))));
        assertTrue(MalformedValueException.isLocal(
                assertThrows(MalformedValueException.class, () -> ZonedTimes.rethrowIfZoneIsUnknown(used))));
        ZonedTimes.rethrowIfZoneIsUnknown(assertThrows(
                DateTimeException.class, () -> ZoneId.of(time.getZone().getId())));
    }

    @Test
    void onlyWhatForeignCodeRejectsMayDifferBetweenNodes() {
        assertTrue(isLocal(Currency.class, new Codecs().of(String.class, "code").encode("QQQ")));
        assertTrue(isLocal(Positive.class, new Codecs().of(Any.class, "value").encode(new Any(-1))));
        assertFalse(
                isLocal(ChronoUnit.class, new Codecs().of(String.class, "name").encode("FORTNIGHTS")));
    }

    private static boolean isLocal(Class<?> type, byte[] bytes) {
        TypeCodec<?> codec = new Codecs().of(type, "value");
        return MalformedValueException.isLocal(assertThrows(MalformedValueException.class, () -> codec.decode(bytes)));
    }
}

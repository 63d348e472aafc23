package io.muster.codec.view;

import io.muster.codec.type.Locales;
import io.muster.json.JsonText;
import io.muster.platform.MomentText;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Base64;
import java.util.BitSet;
import java.util.Currency;
import java.util.Date;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The JSON forms of scalar types, such as numbers, strings and times. */
@SuppressWarnings("JavaUtilDate") // java.sql.Date does not support toInstant
final class JsonScalars {
    private static final Map<Class<?>, Form> FORMS = new HashMap<>();

    /** The parser of a scalar type, and a description of valid input for error messages. */
    record Form(String expected, Function<String, Object> parser) {}

    static {
        add(String.class, "a string", text -> text);
        add(Boolean.class, "true or false", JsonScalars::bool);
        add(Character.class, "one character", JsonScalars::character);
        add(
                Byte.class,
                whole(Byte.MIN_VALUE, Byte.MAX_VALUE),
                text -> number(text).byteValueExact());
        add(
                Short.class,
                whole(Short.MIN_VALUE, Short.MAX_VALUE),
                text -> number(text).shortValueExact());
        add(
                Integer.class,
                whole(Integer.MIN_VALUE, Integer.MAX_VALUE),
                text -> number(text).intValueExact());
        add(
                Long.class,
                whole(Long.MIN_VALUE, Long.MAX_VALUE),
                text -> number(text).longValueExact());
        add(Float.class, "a number in the range of float", text -> inRange(text, Float.valueOf(text)));
        add(Double.class, "a number in the range of double", text -> inRange(text, Double.valueOf(text)));
        add(BigInteger.class, "a whole number", text -> number(text).toBigIntegerExact());
        add(BigDecimal.class, "a number", JsonScalars::number);
        add(byte[].class, "Base64 text", text -> Base64.getDecoder().decode(text));
        add(
                BitSet.class,
                "Base64 text",
                text -> BitSet.valueOf(Base64.getDecoder().decode(text)));
        like(UUID.class, "123e4567-e89b-12d3-a456-426614174000", UUID::fromString);
        like(Instant.class, "2030-01-31T12:00:00Z", MomentText::parse);
        like(Date.class, "2030-01-31T12:00:00Z", text -> Date.from(MomentText.parse(text)));
        like(URI.class, "https://example.org/a", URI::create);
        like(Currency.class, "EUR", text -> Currency.getInstance(text.toUpperCase(Locale.ROOT)));
        like(
                Locale.class,
                "en-US",
                text -> Locales.hasParts(text)
                        ? Locales.parse(text)
                        : new Locale.Builder()
                                .setLanguageTag(text.replace('_', '-'))
                                .build());
        like(Duration.class, "PT1H30M", Duration::parse);
        like(Period.class, "P1M2D", Period::parse);
        like(LocalDate.class, "2030-01-31", LocalDate::parse);
        like(LocalTime.class, "12:00:00", LocalTime::parse);
        like(LocalDateTime.class, "2030-01-31T12:00:00", LocalDateTime::parse);
        like(OffsetDateTime.class, "2030-01-31T12:00:00+01:00", OffsetDateTime::parse);
        like(OffsetTime.class, "12:00:00+01:00", OffsetTime::parse);
        like(ZonedDateTime.class, "2030-01-31T12:00:00+01:00[Europe/Paris]", ZonedDateTime::parse);
        like(Year.class, "2030", text -> Year.of(Integer.parseInt(text)));
        like(YearMonth.class, "2030-01", text -> YearMonth.parse(text.matches("\\d{5,}-.*") ? "+" + text : text));
        like(MonthDay.class, "--01-31", MonthDay::parse);
        like(ZoneId.class, "Europe/Paris", ZoneId::of);
        like(ZoneOffset.class, "+01:00", ZoneOffset::of);
    }

    private JsonScalars() {}

    private static void add(Class<?> type, String expected, Function<String, Object> parser) {
        FORMS.put(type, new Form(expected, parser));
    }

    private static void like(Class<?> type, String example, Function<String, Object> parser) {
        add(type, type.getSimpleName() + " text such as \"" + example + "\"", parser);
    }

    private static String whole(long min, long max) {
        return "a whole number from " + min + " to " + max;
    }

    private static BigDecimal number(String text) {
        return JsonText.decimal(text.strip());
    }

    private static Object inRange(String text, Number number) {
        if (Double.isInfinite(number.doubleValue()) && !text.endsWith("Infinity")) {
            throw new ArithmeticException("overflow");
        }
        return number;
    }

    private static Object bool(String text) {
        if (!text.equalsIgnoreCase("true") && !text.equalsIgnoreCase("false")) {
            throw new IllegalArgumentException("not a boolean");
        }
        return Boolean.valueOf(text);
    }

    private static Object character(String text) {
        if (text.length() != 1) {
            throw new IllegalArgumentException("not one character");
        }
        return text.charAt(0);
    }

    /** Returns the JSON parser and input description of a scalar class, or null for {@code Void}. */
    static @Nullable Form form(Class<?> type) {
        return FORMS.get(type);
    }

    /** Returns a scalar as a number, a boolean or a string. */
    static Object show(Object value) {
        return switch (value) {
            case Number number -> number;
            case Boolean flag -> flag;
            case Enum<?> constant -> constant.name();
            case Date date -> Instant.ofEpochMilli(date.getTime()).toString();
            case Locale locale -> Locales.text(locale);
            case byte[] bytes -> Base64.getEncoder().encodeToString(bytes);
            case BitSet bits -> Base64.getEncoder().encodeToString(bits.toByteArray());
            default -> value.toString();
        };
    }
}

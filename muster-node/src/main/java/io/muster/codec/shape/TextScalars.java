package io.muster.codec.shape;

import io.muster.codec.msgpack.Digests;
import io.muster.codec.type.Locales;
import java.net.URI;
import java.time.Instant;
import java.util.Currency;
import java.util.Date;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * The shapes of {@code URI}, {@code Currency}, {@code Locale} and {@code Date}. Unlike with {@link Scalars}, an
 * application's codec takes precedence, because it may have stored such values before Muster supported them.
 */
final class TextScalars {
    static final Map<Class<?>, Shape<?>> TABLE = Map.of(
            URI.class, text(URI::toString, URI::create),
            Currency.class, text(Currency::getCurrencyCode, Currency::getInstance),
            Locale.class,
                    Scalar.<Locale>of(
                            Locales::write, in -> Locales.parse(in.string()), v -> Digests.of(Locales.text(v))),
            Date.class, date());

    private TextScalars() {}

    private static <T> Scalar<T> text(Function<T, String> to, Function<String, T> from) {
        return Scalar.of(
                (out, v) -> out.string(to.apply(v)), in -> from.apply(in.string()), v -> Digests.of(to.apply(v)));
    }

    /**
     * Returns the codec of {@code Date}. It uses the same encoding as {@code Instant}, so that a field can change
     * to that type.
     */
    @SuppressWarnings("unchecked") // the shape of Instant
    private static Scalar<Date> date() {
        Shape<Instant> instants = (Shape<Instant>) Objects.requireNonNull(Scalars.of(Instant.class));
        return Scalar.<Date>of(
                        (out, v) -> instants.write(out, instant(v)),
                        in -> Date.from(instants.read(in)),
                        v -> instants.digest(instant(v), 0))
                .mutable();
    }

    /** Converts a date without calling {@code toInstant}, which {@code java.sql.Date} does not support. */
    @SuppressWarnings("JavaUtilDate")
    private static Instant instant(Date date) {
        return Instant.ofEpochMilli(date.getTime());
    }
}

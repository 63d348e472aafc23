package io.muster.codec.shape;

import io.muster.Replayable;
import io.muster.codec.type.Containers;
import io.muster.codec.type.MemberAccess;
import io.muster.scope.ReplayScope;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The clock of {@link Replayable} for application code that rebuilds a stored value. That code has accepted the value
 * at some time, which is not stored, and a record cannot be created without its constructor. Decoding therefore tries
 * other times if the current one does not fit. They derive from the value alone, so all replicas agree.
 */
final class DecodingClock extends ReplayScope {
    private static final long FAR_FUTURE = Instant.parse("9000-01-01T00:00:00Z").toEpochMilli();
    private static final int PARTS_MAX = 256;
    private static final int TIMES_MAX = 16;

    /** The largest distance from a stored time is 2 to this power in milliseconds, which is over a century. */
    private static final int DOUBLINGS = 42;

    private static final Pattern ISO_TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\d(T.{9,24})?");

    private final @Nullable ReplayScope outer = current();
    private @Nullable Instant time;
    private boolean asked;

    private DecodingClock() {}

    /**
     * Runs code that has rejected some decoded values again, at other times.
     *
     * @throws RuntimeException {@code rejection}, if the code reads no clock or no time fits
     */
    static Object retry(RuntimeException rejection, @Nullable Object values, Supplier<Object> code) {
        DecodingClock clock = new DecodingClock();
        Object made = clock.tryAt(0, code);
        if (!clock.asked) {
            throw rejection;
        }
        if (made == null) {
            made = clock.search(values, DOUBLINGS, code, _ -> true);
        }
        if (made == null) {
            throw rejection;
        }
        return made;
    }

    /** Like {@link #retry}, but includes the first run, and prefers a time at which the result is {@code unchanged}. */
    static Object reproduce(Object values, Supplier<Object> code, Predicate<Object> unchanged) {
        DecodingClock clock = new DecodingClock();
        Object made;
        try {
            made = clock.run(code);
        } catch (RuntimeException e) {
            made = retry(e, values, code);
        }
        return !clock.asked || unchanged.test(made)
                ? made
                : Objects.requireNonNullElse(clock.search(values, 0, code, unchanged), made);
    }

    private @Nullable Object search(
            @Nullable Object values, int doublings, Supplier<Object> code, Predicate<Object> fits) {
        Set<Long> times = timesIn(values);
        times.addAll(List.of(0L, FAR_FUTURE));
        for (long distance = 0; distance <= 1L << doublings; distance = Math.max(1, 2 * distance)) {
            for (long stored : times) {
                for (long millis : new long[] {stored - distance, stored + distance}) {
                    Object made = tryAt(millis, code);
                    if (made != null && fits.test(made)) {
                        return made;
                    }
                }
            }
        }
        return null;
    }

    /** Returns the first few times that a value contains, in ascending order. */
    @SuppressWarnings("JavaUtilDate") // users may store a Date
    private static Set<Long> timesIn(@Nullable Object value) {
        Set<Long> times = new TreeSet<>();
        List<@Nullable Object> parts = new ArrayList<>();
        parts.add(value);
        for (int i = 0; i < Math.min(parts.size(), PARTS_MAX) && times.size() < TIMES_MAX; i++) {
            try {
                switch (parts.get(i)) {
                    case Instant instant -> times.add(instant.toEpochMilli());
                    case Long number -> times.addAll(List.of(number, number * 1000));
                    case Date date -> times.add(date.getTime());
                    case ZonedDateTime zoned -> parts.add(zoned.toInstant());
                    case OffsetDateTime offset -> parts.add(offset.toInstant());
                    case LocalDateTime local -> parts.add(local.toInstant(ZoneOffset.UTC));
                    case LocalDate day -> parts.add(day.atStartOfDay());
                    case YearMonth month -> parts.add(month.atDay(1));
                    case Year year -> parts.add(year.atDay(1));
                    case String text
                    when ISO_TIME.matcher(text).matches() ->
                        parts.add(text.contains("T") ? OffsetDateTime.parse(text) : LocalDate.parse(text));
                    case Optional<?> optional -> optional.ifPresent(parts::add);
                    case Object[] array -> parts.add(Arrays.asList(array));
                    case Map<?, ?> map when !Containers.hasNoOrder(map) -> parts.add(map.values());
                    case Collection<?> all
                    when !Containers.hasNoOrder(all) ->
                        all.stream().limit(PARTS_MAX).forEach(parts::add);
                    case Record record ->
                        Stream.of(record.getClass().getRecordComponents())
                                .forEach(part -> parts.add(
                                        MemberAccess.getter(part.getAccessor()).get(record)));
                    case null, default -> {}
                }
            } catch (RuntimeException noTime) {
                // A time such as Instant.MAX has no milliseconds, and is no candidate.
            }
        }
        return times;
    }

    private @Nullable Object tryAt(long millis, Supplier<Object> code) {
        time = Instant.ofEpochMilli(millis);
        try {
            return run(code);
        } catch (RuntimeException rejected) {
            return null;
        }
    }

    private Object run(Supplier<Object> code) {
        swap(this);
        try {
            return code.get();
        } finally {
            swap(outer);
        }
    }

    @Override
    public Instant time() {
        asked = true;
        return time != null ? time : outer != null ? outer.time() : outside(Replayable::now);
    }

    @Override
    protected RandomGenerator newSequence(int number) {
        RandomGenerator replicated = outer == null ? null : outer.generator();
        return replicated != null
                ? replicated
                : () -> outside(() -> Replayable.random().nextLong());
    }

    @Override
    protected boolean isSharedWithOlder() {
        return false;
    }
}

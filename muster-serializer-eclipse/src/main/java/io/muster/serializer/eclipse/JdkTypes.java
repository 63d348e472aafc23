package io.muster.serializer.eclipse;

import io.muster.codec.type.ZonedTimes;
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
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Currency;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The closed list of JDK classes that a graph may hold. */
final class JdkTypes {
    /** Stored as their {@code toString}, because their fields differ between JDK versions. */
    static final Map<Class<?>, Function<String, Object>> PARSERS = Map.ofEntries(
            Map.entry(UUID.class, UUID::fromString),
            Map.entry(Instant.class, Instant::parse),
            Map.entry(Duration.class, Duration::parse),
            Map.entry(LocalDate.class, LocalDate::parse),
            Map.entry(LocalTime.class, LocalTime::parse),
            Map.entry(LocalDateTime.class, LocalDateTime::parse),
            Map.entry(OffsetDateTime.class, OffsetDateTime::parse),
            Map.entry(ZonedDateTime.class, ZonedTimes::parse),
            Map.entry(Year.class, year -> Year.of(Integer.parseInt(year))),
            Map.entry(YearMonth.class, YearMonth::parse),
            Map.entry(MonthDay.class, MonthDay::parse),
            Map.entry(ZoneId.of("UTC").getClass(), ZonedTimes::zone));

    /** Eclipse Serializer stores these by content. */
    private static final Set<Class<?>> VALUES = Set.of(
            String.class,
            Boolean.class,
            Character.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class,
            BigInteger.class,
            BigDecimal.class,
            Period.class,
            ZoneOffset.class,
            Currency.class,
            URI.class,
            BitSet.class,
            Date.class);

    /** Eclipse Serializer's handlers restore these correctly. */
    private static final Set<Class<?>> CONTAINERS = Set.of(
            Object.class,
            Optional.class,
            ArrayList.class,
            LinkedList.class,
            ArrayDeque.class,
            IdentityHashMap.class,
            Collections.reverseOrder().getClass());

    private static final Set<Class<?>> KEYED = Set.of(
            HashMap.class,
            LinkedHashMap.class,
            ConcurrentHashMap.class,
            HashSet.class,
            LinkedHashSet.class,
            TreeMap.class,
            TreeSet.class,
            PriorityQueue.class);

    private static final Set<Class<?>> EMPTY = Set.of(
            Collections.emptyList().getClass(),
            Collections.emptySet().getClass(),
            Collections.emptyMap().getClass());

    private JdkTypes() {}

    static boolean supports(Class<?> type) {
        return isValue(type) || CONTAINERS.contains(type) || needsCollectionHandler(type);
    }

    static boolean isValue(Class<?> type) {
        return VALUES.contains(type) || PARSERS.containsKey(type);
    }

    static boolean needsCollectionHandler(Class<?> type) {
        return KEYED.contains(type)
                || type == EnumMap.class
                || EnumSet.class.isAssignableFrom(type)
                || isImmutable(type);
    }

    /** Returns whether a class is that of {@link List#of} and its relatives, or stands in for one. */
    static boolean isImmutable(Class<?> type) {
        Class<?> host = type.getNestHost();
        boolean collection = Iterable.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
        return EMPTY.contains(type)
                || (collection && (host == List.of().getClass().getNestHost() || host == LoadedImmutables.class));
    }
}

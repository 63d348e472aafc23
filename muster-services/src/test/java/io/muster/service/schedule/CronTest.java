package io.muster.service.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CronTest {
    private static List<Instant> times(String cron, String zone, String from, String until) {
        Schedule schedule = Schedule.cron(cron, ZoneId.of(zone));
        return Stream.iterate(
                        schedule.next(Instant.parse(from)), Optional::isPresent, time -> schedule.next(time.get()))
                .map(Optional::get)
                .takeWhile(time -> time.isBefore(Instant.parse(until)))
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            */15 * * * *            | 2027-01-01T00:15:00Z
            5/20 * * * * ?          | 2027-01-01T00:00:05Z
            0 9 * * mon-fri         | 2027-01-01T09:00:00Z
            0 9 * * SAT-SUN         | 2027-01-02T09:00:00Z
            0 9 ? * 7               | 2027-01-03T09:00:00Z
            0 9 * * 0               | 2027-01-03T09:00:00Z
            0 9 * * Tuesday, wed    | 2027-01-05T09:00:00Z
            0 22-2 * * *            | 2027-01-01T01:00:00Z
            0 0 0 L FEB ?           | 2027-02-28T00:00:00Z
            0 0 0 L-2 * ?           | 2027-01-29T00:00:00Z
            0 0 0 LW * ?            | 2027-01-29T00:00:00Z
            0 0 0 1W 5 ?            | 2027-05-03T00:00:00Z
            0 0 0 ? * FRI#2         | 2027-01-08T00:00:00Z
            0 0 0 ? * 1L            | 2027-01-25T00:00:00Z
            0 0 0 29 2 *            | 2028-02-29T00:00:00Z
            0 0 12 1 1 ? 2030-2040/5| 2030-01-01T12:00:00Z
            @weekly                 | 2027-01-03T00:00:00Z
            """)
    void findsTheNextTime(String cron, Instant expected) {
        assertEquals(
                expected,
                Schedule.cron(cron).next(Instant.parse("2027-01-01T00:00:00Z")).orElseThrow());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            * * * *             | it has 4 fields
            60 * * * *          | '60' is not a minute: use 0 to 59
            */0 * * * *         | '0' is not a step of the minute
            0 0 * FOO *         | 'FOO' is not a month
            0 0 * * 8           | '8' is not a day of week
            0 0 1 * MON         | restricts both
            0 0 30 2 *          | no date matches
            0 0 * * MON#6       | use 1 to 5
            1,,2 * * * *        | '' is not a minute
            0 0 0 * * ? 2031-2030 | earlier year first
            0 12 * * ? *        | write '0 0 12 * * ? *'
            0 8 ? * 2 *         | write '0 0 8 ? * 2 *', with names for the days
            0 0 12 ? *          | write '0 0 12 ? * *'
            ? 5 * * *           | write '* 5 * * *'
            0 0 0 1 * ? ?       | write '0 0 0 1 * ? *'
            """)
    void namesTheMistake(String cron, String expected) {
        String message = assertThrows(IllegalArgumentException.class, () -> Schedule.cron(cron))
                .getMessage();
        assertTrue(message.contains(expected) && message.contains(cron), message);
    }

    @Test
    void endsWithItsLastYear() {
        assertEquals(Optional.empty(), Schedule.cron("0 0 0 * * ? 2020").next(Instant.parse("2027-01-01T00:00:00Z")));
    }

    /**
     * Each row has the time of day that is missing or repeated, its run in the gap, and its only run in the overlap.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Europe/Oslo         | 0 30 2 * * * | 2025-03-30T01:00:00Z | 2025-10-26T00:30:00Z
            Australia/Lord_Howe | 0 15 2 * * * | 2025-10-04T15:30:00Z | 2025-04-05T15:45:00Z
            Australia/Lord_Howe | 0 45 1 * * * | 2025-10-04T15:15:00Z | 2025-04-05T14:45:00Z
            Africa/Casablanca   | 0 30 2 * * * | 2025-04-06T02:00:00Z | 2025-02-23T01:30:00Z
            """)
    void aTimeOfDayRunsOnceOnEachDayOfAYear(String zone, String cron, Instant inGap, Instant inOverlap) {
        List<Instant> year = times(cron, zone, "2025-01-01T06:00:00Z", "2026-01-01T06:00:00Z");
        assertEquals(365, year.size());
        assertEquals(
                365,
                year.stream()
                        .map(time -> LocalDate.ofInstant(time, ZoneId.of(zone)))
                        .distinct()
                        .count());
        assertTrue(year.containsAll(List.of(inGap, inOverlap)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Europe/Oslo", "Australia/Lord_Howe", "Africa/Casablanca"})
    @Tag("deep")
    void anIntervalFollowsRealTimeForAYear(String zone) {
        List<Instant> year = times("*/30 * * * *", zone, "2024-12-31T23:59:59Z", "2026-01-01T00:00:00Z");
        assertEquals(
                Stream.iterate(Instant.parse("2025-01-01T00:00:00Z"), time -> time.plusSeconds(1800))
                        .limit(365 * 48)
                        .toList(),
                year);
    }

    @Test
    void allTimesInAGapRunOnce() {
        assertEquals(
                List.of(Instant.parse("2027-03-28T01:00:00Z")),
                times("0 */10 2 * * *", "Europe/Oslo", "2027-03-28T00:00:00Z", "2027-03-28T12:00:00Z"));
    }
}

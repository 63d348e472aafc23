package io.muster.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.MusterConfig;
import io.muster.node.fixture.LogLines;
import io.muster.node.threads.NodeEnvironment;
import io.muster.wire.DirectCall;
import io.muster.wire.NodeKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClockGuardTest {
    private static final long START = 1_800_000_000_000L;
    private static final long YEAR = Duration.ofDays(365).toMillis();
    private static final long BOUND = 30_000;

    private record Query(long peer, DirectCall.Clock call) {}

    private final List<Query> queries = new ArrayList<>();
    private long elapsed;
    private long error;
    private String preset = "production";

    private ClockGuard guard(Long... peers) {
        Map<String, String> keys = Map.of("muster.node.id", "n1", "muster.preset", preset);
        ClockGuard guard =
                new ClockGuard(MusterConfig.read(keys::get, keys.keySet()).orThrow(), new NodeEnvironment() {
                    @Override
                    public long nanoTime() {
                        return Long.MAX_VALUE - 5 + elapsed * 1_000_000;
                    }

                    @Override
                    public InstantSource clock() {
                        return () -> Instant.ofEpochMilli(now() + error);
                    }
                });
        List<Long> voters = new ArrayList<>(List.of(peers));
        voters.add(NodeKey.of("n1"));
        guard.begin(() -> voters, (peer, call) -> queries.add(new Query(peer, (DirectCall.Clock) call)));
        return guard;
    }

    private long now() {
        return START + elapsed;
    }

    private void run(ClockGuard guard, long millis) {
        for (long end = elapsed + millis; elapsed < end; elapsed += 10) {
            guard.tick();
        }
    }

    @Test
    void nodeWhoseClockIsFarAheadOfItsPeersCapsEntryTimestampsAndWarnsOnce() {
        error = YEAR;
        ClockGuard guard = guard(2L, 3L);
        guard.note(2, now());
        assertEquals(now() + BOUND, guard.millis());
        try (LogLines log = new LogLines()) {
            run(guard, 50_000);
            assertEquals(
                    1,
                    log.with("MUSTER-0711 the clock of node n1 is " + YEAR + " ms ahead")
                            .size());
        }
        assertEquals(now() + BOUND, guard.millis());
        assertEquals(YEAR, guard.skewMillis());
        assertEquals(2, guard.limitedEntries());
    }

    @Test
    void entryTimestampsStayNearThePeerClocksWhenTheLeaderClockJumpsAhead() {
        ClockGuard guard = guard(2L, 3L);
        guard.note(2, now());
        guard.note(3, now() - YEAR);
        assertEquals(now(), guard.millis());
        error = YEAR;
        assertEquals(now() + BOUND, guard.millis());
        error = 0;
        assertEquals(now(), guard.millis());
    }

    @Test
    void withTwoVotersEntryTimestampsFollowTheClockThatDidNotJump() {
        ClockGuard guard = guard(2L);
        guard.note(2, now());
        run(guard, 1_000);
        guard.note(2, now() - YEAR);
        assertEquals(now(), guard.millis());
        guard.note(2, now());
        error = YEAR;
        assertEquals(now() + BOUND, guard.millis());
    }

    @Test
    void clockGuardIgnoresNonVotersAndPeersThatReportNoTime() {
        ClockGuard guard = guard(2L, 3L);
        guard.note(2, now());
        guard.note(2, 0);
        guard.note(9, now());
        error = YEAR;
        assertEquals(now() + YEAR, guard.millis());
        run(guard, 60_000);
        assertEquals(List.of(), queries);
    }

    @Test
    void clockResponseDelayedByAProcessPauseIsIgnored() {
        ClockGuard guard = guard(2L, 3L);
        guard.note(2, now());
        guard.note(3, now());
        run(guard, 10_100);
        assertEquals(2, queries.size());
        long answeredAt = now();
        elapsed += 600_000;
        queries.forEach(
                query -> guard.received(query.peer, new DirectCall.Clock(query.call.token(), true, answeredAt)));
        assertEquals(now(), guard.millis());
    }

    @Test
    void aJumpCountsAtOnceOnlyIfItReachesTheTimeOfTheVoters() {
        error = -YEAR;
        ClockGuard guard = guard(2L, 3L);
        guard.note(2, now());
        guard.note(3, now());
        run(guard, 11_000);

        error = YEAR;
        assertEquals(now() - YEAR, guard.millis());
        error = 0;
        assertEquals(now(), guard.millis());
        assertEquals(0, guard.clock().ignoredStep());
    }

    @Test
    void aNodeOfADeveloperOrATestFollowsAJumpWithinHalfAMinute() {
        for (String name : List.of("development", "testing", "production")) {
            preset = name;
            error = 0;
            ClockGuard guard = guard();
            run(guard, 11_000);
            error = YEAR;
            run(guard, 10_000);
            assertEquals(now(), guard.millis(), name);
            run(guard, 20_000);
            assertEquals(now() + (name.equals("production") ? 0 : YEAR), guard.millis(), name);
        }
    }
}

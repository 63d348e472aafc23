package io.muster;

import io.muster.platform.ThreadClock;
import io.muster.scope.ReplayScope;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Random;
import java.util.UUID;
import java.util.random.RandomGenerator;

/**
 * Replacements for the JDK's clock and random values that are safe in a write.
 *
 * <p>While the calling thread applies a write or a migration, the methods return the same values on every replica and
 * in every replay. That holds in any class that the write reaches. Elsewhere, as in a read, an entity, an activity or a
 * unit test, they use the system clock and {@link SecureRandom}. Workflow code must use its {@code WorkflowContext}.
 * In a simulated cluster of the test kit, the simulated clock takes the place of the system clock.
 *
 * <p>The random values of a write derive from a secret in the group's log and snapshots. They cannot be predicted
 * without that data, even from earlier values, so they may serve as tokens. A group gets its secret once all its
 * members run a version of Muster that has this class. Until then, the values rest on a random number of 63 bits.
 */
public final class Replayable {
    private static final SecureRandom SYSTEM = new SecureRandom();
    private static final Random RANDOM = Random.from(() -> generator().nextLong());
    private static final Clock CLOCK = ((InstantSource) Replayable::now).withZone(ZoneOffset.UTC);

    private Replayable() {}

    /** {@return a new version 4 UUID, in place of {@link UUID#randomUUID()}} */
    public static UUID randomUUID() {
        RandomGenerator bits = generator();
        return new UUID((bits.nextLong() & ~0xF000L) | 0x4000L, (bits.nextLong() >>> 2) | Long.MIN_VALUE);
    }

    /**
     * {@return the current time, in place of {@link Instant#now()}} In a write, it is the {@linkplain
     * ApplyContext#time() log time}, which has whole milliseconds and does not advance during the write.
     */
    public static Instant now() {
        ReplayScope scope = ReplayScope.current();
        return scope == null ? ThreadClock.now() : scope.time();
    }

    /**
     * {@return a clock in UTC that calls {@link #now()} each time it is read} Use it as in {@code
     * LocalDate.now(Replayable.clock())} or {@code Replayable.clock().millis()}. It may be kept in a field.
     */
    public static Clock clock() {
        return CLOCK;
    }

    /**
     * {@return a generator in place of {@code new Random()} and {@code new SecureRandom()}} It has no state of its own,
     * so it is thread-safe and may be kept in a field. It does not support {@link Random#setSeed}.
     */
    public static Random random() {
        return RANDOM;
    }

    private static RandomGenerator generator() {
        ReplayScope scope = ReplayScope.current();
        RandomGenerator replicated = scope == null ? null : scope.generator();
        return replicated == null ? SYSTEM : replicated;
    }
}

package io.muster.cdi.extension.replica;

import io.muster.ApplyContext;
import io.muster.apply.handler.ForwardingApplyContext;
import io.muster.platform.ThreadClock;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.random.RandomGenerator;

/**
 * The implementations of {@code @Deterministic} beans. Each consults the calling thread's {@link ReplicaScope} on every
 * use.
 */
public final class DeterministicSources {
    private DeterministicSources() {}

    /** A clock that returns log time inside a replicated bean and system time elsewhere. */
    public static final class LogClock extends Clock {
        private final ZoneId zone;

        public LogClock() {
            this(ZoneOffset.UTC);
        }

        private LogClock(ZoneId zone) {
            this.zone = zone;
        }

        @Override
        public Instant instant() {
            ReplicaScope turn = ReplicaScope.current();
            return turn == null ? ThreadClock.now() : turn.time();
        }

        @Override
        public ZoneId getZone() {
            return zone;
        }

        @Override
        public Clock withZone(ZoneId other) {
            return new LogClock(other);
        }
    }

    /** The generator of the current entry. It works only while a write is applied. */
    public static final class LogRandom implements RandomGenerator {
        @Override
        public long nextLong() {
            return ReplicaScope.applying("a @Deterministic RandomGenerator")
                    .random()
                    .nextLong();
        }
    }

    /** An injectable context that delegates to that of the entry being applied. */
    public static final class CurrentContext extends ForwardingApplyContext {
        @Override
        protected ApplyContext context() {
            return ReplicaScope.applying("ApplyContext");
        }
    }
}

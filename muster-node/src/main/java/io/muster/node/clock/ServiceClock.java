package io.muster.node.clock;

import io.muster.apply.NodeClock;
import io.muster.node.threads.NodeEnvironment;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** The {@link NodeClock} of a node, which follows its trusted clock and the log times of its groups. Thread-safe. */
public final class ServiceClock implements NodeClock {
    private final GroupTimes groupTimes;
    private final AtomicInteger acceptances = new AtomicInteger();
    private volatile TrustedClock trusted;

    /** Creates a clock that follows the plain wall clock. */
    public ServiceClock(NodeEnvironment environment) {
        this.trusted = new TrustedClock(environment, Duration.ZERO, Duration.ZERO);
        this.groupTimes = new GroupTimes(() -> Instant.ofEpochMilli(trusted.agreed()), environment::nanoTime);
    }

    /** Replaces the plain wall clock by the one with which this node stamps entries. */
    public void use(TrustedClock clock) {
        trusted = clock;
    }

    public GroupTimes groupTimes() {
        return groupTimes;
    }

    @Override
    public long timeOfDay() {
        return trusted.agreed();
    }

    @Override
    public long lead() {
        long now = timeOfDay();
        return groupTimes.ofServices(now) - now;
    }

    @Override
    public long ignoredStep() {
        return trusted.ignoredStep();
    }

    @Override
    public Map<String, Long> groupsAhead() {
        return groupTimes.unaccepted();
    }

    @Override
    public void accept() {
        trusted.accept();
        groupTimes.accept();
        acceptances.incrementAndGet();
    }

    @Override
    public int acceptances() {
        return acceptances.get();
    }
}

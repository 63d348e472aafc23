package io.muster.lite;

import static io.muster.lite.DeploymentMessages.assertEntry;
import static io.muster.lite.DeploymentMessages.assertNamesHold;
import static io.muster.lite.DeploymentMessages.deployBoth;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Metrics;
import io.muster.Replayable;
import io.muster.cdi.Container;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Replicated;
import jakarta.ejb.EJB;
import jakarta.ejb.Schedule;
import jakarta.ejb.Stateful;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import java.io.Flushable;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A bean with collaborators keeps its behavior when its author follows the messages. */
@Tag("slow")
class CollaboratorAdviceTest {
    @ApplicationScoped
    public static class Board {
        private transient Flushable browsers;

        @Inject
        Event<String> changes;

        @Replicated
        public void warningPush() throws IOException {
            browsers.flush();
        }

        @Replicated
        public void warningFire() {
            changes.fire("moved");
        }
    }

    @Test
    void anEffectMayBelongOnEveryNode() throws IOException {
        List<String> found = assertNamesHold(Board.class);
        assertEntry(found, "MUSTER-1138", "ApplyContext.publish", "flush");
        assertEntry(found, "MUSTER-1601", "EventsMissed", "fire");
    }

    @ApplicationScoped
    public static class Line {
        private final List<String> waiting = new ArrayList<>();

        @Replicated
        public void warningBuild() {
            Gauge.builder("waiting", waiting, List::size).register(Metrics.globalRegistry);
        }

        @Replicated
        public void warningRegister() {
            Metrics.gauge("waiting", waiting, List::size);
        }

        @Replicated
        public void count() {
            Metrics.counter("joined").increment();
        }

        public void watch() {
            Metrics.gauge("waiting", waiting, List::size);
        }
    }

    @Test
    void aGaugeIsNotRegisteredInAWrite() throws IOException {
        assertEntry(assertNamesHold(Line.class), "MUSTER-1138 Line.warningBuild", "loads a snapshot", "Gauge.builder");
    }

    @ApplicationScoped
    public static class Stamps {
        private final Clock clock;

        public Stamps() {
            this(Replayable.clock());
        }

        Stamps(Clock clock) {
            this.clock = clock;
        }

        @Replicated
        public Instant stamp() {
            return clock.instant();
        }
    }

    @Test
    void theClockMayComeThroughAConstructor() {
        assertNamesHold(Stamps.class);
    }

    @ApplicationScoped
    public static class Accessors {
        @Inject
        Event<String> changes;

        @Replicated
        public void touch() {}

        public Event<String> getChanges() {
            return changes;
        }

        @SuppressWarnings("UnnecessaryAssignment") // as Lombok generates it
        public void setChanges(Event<String> changes) {
            this.changes = changes;
        }
    }

    @Test
    void theAccessorsOfACollaboratorNeedNoEncoding() {
        assertNamesHold(Accessors.class);
        try (Container node = Container.of(Accessors.class)) {
            assertNotNull(node.get(Accessors.class).getChanges());
        }
    }

    @ApplicationScoped
    @Stateful
    public static class Reminders {
        @EJB
        Flushable outbox;

        @Replicated
        public void add() {}

        @Schedule
        @SuppressWarnings("UnusedMethod") // the container would call it
        private void remind() {}
    }

    @Test
    void anEnterpriseBeanIsToldEachChangeAndNoOther() throws IOException {
        List<String> found = deployBoth(Reminders.class);
        assertEquals(2, found.size(), found.toString());
        assertEntry(found, "MUSTER-1010 Reminders.remind", "Make the method public", "remind");
    }

    @ApplicationScoped
    public static class Lease {
        private Instant renewed;

        @Replicated
        public void renew() {
            renewed = Instant.now();
        }

        public void whileHeld(Runnable work) {
            renew();
            work.run();
        }

        @Replicated
        public void hold(Object holder) {}

        public <T> T as(Class<T> type) {
            return type.cast(renewed);
        }
    }

    @Test
    void theAdviceForAClockCoversTheReads() throws IOException {
        assertEntry(deployBoth(Lease.class), "MUSTER-1121 Lease.renew", "the same in reads", "Instant.now");
    }

    @Test
    void aMethodThatTakesAFunctionIsToldToMove() throws IOException {
        assertEntry(deployBoth(Lease.class), "MUSTER-1105 Lease.whileHeld", "cannot take a function", "renew");
    }

    @ApplicationScoped
    public static class Shift {
        String name = "early";
    }

    @ApplicationScoped
    public static class Roster {
        @Replicated
        public void assign(Shift shift) {}
    }

    @ApplicationScoped
    public static class Planner {
        @Inject
        Roster roster;

        @Inject
        Shift current;

        public void warningProxy() {
            roster.assign(current);
        }

        public void value() {
            roster.assign(new Shift());
        }
    }

    @Test
    void aProxyIsNoArgumentOfAWrite() throws IOException {
        assertEntry(assertNamesHold(Shift.class, Roster.class, Planner.class), "MUSTER-1137", "is a proxy", "current");
    }

    public static class Parcel {
        int scans;
        transient String depot;
        transient String label;
        transient String unit = "kg";

        String label() {
            if (label == null) {
                label = "scans: " + scans;
            }
            return label;
        }
    }

    @ApplicationScoped
    public static class Tracking {
        private Parcel parcel = new Parcel();

        @Replicated
        public void scan(String depot) {
            parcel.scans++;
            parcel.depot = depot;
            parcel.label = null;
        }

        @Replicated
        public void reset() {
            parcel = new Parcel();
        }

        public Parcel parcel() {
            return parcel;
        }
    }

    @ApplicationScoped
    public static class Display {
        @Inject
        Tracking tracking;

        public String warningDepot() {
            return tracking.parcel().depot;
        }

        public String cached() {
            return tracking.parcel().label();
        }

        public String initialized() {
            return tracking.parcel().unit;
        }

        public String own(Parcel parcel) {
            return parcel.depot + tracking.parcel().scans;
        }

        @DeterminismReviewed("MUSTER-1152: the depot is optional")
        public String reviewed() {
            return tracking.parcel().depot;
        }
    }

    @Test
    void aResultLacksTheTransientFieldThatAWriteHasSet() throws IOException {
        assertEntry(assertNamesHold(Tracking.class, Display.class), "MUSTER-1152", "Remove transient", "depot");
    }

    @ApplicationScoped
    public static class Sweeper {
        @Inject
        Tracking tracking;

        @Inject
        Instance<ScheduledExecutorService> timers;

        public void warningRepeated(@Observes Startup start) {
            for (ScheduledExecutorService timer : timers) {
                var _ = timer.scheduleAtFixedRate(() -> tracking.reset(), 1, 1, TimeUnit.HOURS);
            }
        }

        public void warningOnce(@Observes Startup start) {
            for (ScheduledExecutorService timer : timers) {
                var _ = timer.schedule(() -> tracking.reset(), 1, TimeUnit.HOURS);
            }
        }
    }

    @Test
    void aPeriodicWriteIsToldOfClusterSchedules() throws IOException {
        List<String> found = assertNamesHold(Tracking.class, Sweeper.class);

        assertEntry(found, "MUSTER-1136 Sweeper.warningRepeated", "@ClusterScheduled", "reset");
        assertEntry(found, "MUSTER-1136 Sweeper.warningOnce", "first state", "reset");
    }

    public record Tenant(String name) {}

    @ApplicationScoped
    public static class Landlord {
        @Inject
        Lease lease;

        public void let() {
            lease.hold(new Tenant("Ada"));
        }
    }

    @Test
    void anUntypedValueIsToldOfSealedInterfaces() throws IOException {
        assertEntry(deployBoth(Lease.class, Landlord.class), "MUSTER-1137", "sealed interface", "hold");
    }

    @Test
    void aGenericResultIsToldOfSealedInterfaces() throws IOException {
        assertEntry(deployBoth(Lease.class), "MUSTER-1205 Lease.as", "sealed interface", "cast");
    }
}

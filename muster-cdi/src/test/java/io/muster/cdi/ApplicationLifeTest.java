package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.service.ServiceRuntime;
import io.muster.service.entity.Entities;
import io.muster.service.entity.Rpc;
import io.muster.service.job.Jobs;
import io.muster.testing.Sim;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Shutdown;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Work waits for the start of the application, and the node outlives the beans that call it. */
@Tag("slow")
class ApplicationLifeTest {
    private static final List<String> SEEN = new CopyOnWriteArrayList<>();

    @BeforeEach
    void clear() {
        SEEN.clear();
    }

    public interface Door {
        @Rpc(persisted = true)
        void knock();
    }

    @ClusterEntity(name = "door")
    public static class DoorEntity implements Door {
        @Override
        public void knock() {
            SEEN.add("entity");
        }
    }

    @ApplicationScoped
    public static class Chores {
        @Job
        public void sweep(String room) {
            SEEN.add("job");
        }

        @ClusterScheduled(every = "1s")
        void tick() {
            SEEN.add("schedule");
        }
    }

    @ApplicationScoped
    public static class SlowStart {
        void store(@Observes @Initialized(ApplicationScoped.class) Object event, Jobs jobs, Entities<Door> doors) {
            jobs.enqueue(Chores::sweep, "hall");
            doors.ref("front").tell(Door::knock);
        }

        void migrate(@Observes @Priority(Integer.MAX_VALUE) Startup event, ServiceRuntime runtime)
                throws InterruptedException {
            runtime.services().node().host().sleep(Duration.ofSeconds(20));
            SEEN.add("migrated");
        }
    }

    @ApplicationScoped
    public static class WaitingStart {
        void start(@Observes Startup event, Entities<Door> doors) {
            doors.get("front").knock();
            SEEN.add("answered");
        }
    }

    @ApplicationScoped
    public static class PollingStart {
        void start(@Observes Startup event, Jobs jobs, ServiceRuntime runtime) throws InterruptedException {
            var sweeps = List.of(jobs.enqueue(Chores::sweep, "hall"), jobs.enqueue(Chores::sweep, "attic"));
            for (int round = 0; round < 10; round++) {
                SEEN.add(sweeps.stream()
                                .filter(sweep -> sweep.describe().state().closed())
                                .count() + " done");
                runtime.services().node().host().sleep(Duration.ofSeconds(3));
            }
        }
    }

    @Test
    void anObserverThatPollsForWorkSeesItsEnd() {
        Sim.open(1, 1, PollingStart.class, Chores.class).close();
        assertEquals(List.of("0 done", "0 done"), SEEN.subList(0, 2), "a single query starts no work");
        assertTrue(SEEN.contains("2 done"), SEEN::toString);
    }

    @Test
    void noWorkRunsBeforeTheLastObserverHasEnded() {
        try (Sim sim = Sim.open(1, 1, SlowStart.class, Chores.class, DoorEntity.class)) {
            sim.advance(Duration.ofSeconds(10));
            assertEquals("migrated", SEEN.getFirst(), SEEN::toString);
            assertEquals(Set.of("migrated", "entity", "job", "schedule"), Set.copyOf(SEEN));
        }
    }

    @Test
    void anObserverThatWaitsForWorkGetsItsAnswer() {
        Sim.open(1, 1, WaitingStart.class, DoorEntity.class).close();
        assertEquals(List.of("entity", "answered"), SEEN);
    }

    @ApplicationScoped
    public static class Lines {
        private final List<String> lines = new ArrayList<>();

        @Replicated
        public void add(@Observes String line) {
            lines.add(line);
        }

        public List<String> all() {
            return lines;
        }
    }

    @ApplicationScoped
    public static class Buffer {
        private final List<String> waiting = new ArrayList<>();

        @Inject
        Lines lines;

        void add(String line) {
            waiting.add(line);
        }

        @PreDestroy
        void flush() {
            waiting.forEach(lines::add);
        }
    }

    @Dependent
    public static class Part {
        @Inject
        Buffer buffer;

        @PreDestroy
        void end() {
            buffer.add("dependent");
        }
    }

    @Singleton
    public static class Owner {
        @Inject
        Part part;
    }

    @ApplicationScoped
    public static class Announcer {
        @Inject
        Event<String> events;

        void stop(@Observes @Priority(9_000) Shutdown event) {
            events.fire("observer");
        }

        @PreDestroy
        void end() {
            events.fire("event");
        }
    }

    @Test
    void writesAtTheEndOfOtherBeansAreStored(@TempDir Path directory) {
        Map<String, String> durable = Map.of("muster.data.dir", directory.toString());
        Class<?>[] beans = {Lines.class, Buffer.class, Part.class, Owner.class, Announcer.class};
        try (Container container = Container.with(durable, beans)) {
            container.get(Owner.class).part.buffer.add("buffered");
        }
        try (Container container = Container.with(durable, beans)) {
            assertEquals(
                    List.of("buffered", "dependent", "event", "observer"),
                    container.get(Lines.class).all().stream().sorted().toList());
        }
    }
}

package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.cdi.Cluster;
import io.muster.cdi.ClusterScheduled;
import io.muster.cdi.ClusterSingleton;
import io.muster.cdi.Container;
import io.muster.service.lock.Locks;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ServiceDeploymentTest {
    @ClusterSingleton
    static class Idle {}

    @Dependent
    static class Wrong {
        @ClusterScheduled(cron = "61 * * * *")
        void cron() {}

        @ClusterScheduled(cron = "0 0 * * *", zone = "Europe/Olso")
        void zone() {}

        @ClusterScheduled
        void never() {}

        @ClusterScheduled(every = "${missing}")
        void property() {}

        @ClusterScheduled(every = "300")
        void unit() {}

        @ClusterScheduled(every = "1h", name = "same")
        void parameter(String text) {}

        @ClusterScheduled(every = "1h", name = "same")
        void twin() {}
    }

    @Dependent
    static class Lazy {
        final Instance<Locks> locks;

        @Inject
        Lazy(Instance<Locks> locks) {
            this.locks = locks;
        }
    }

    @Dependent
    static class Plain {}

    @Test
    void reportsAllMistakesWithTheirPlaces() {
        String message = assertThrows(RuntimeException.class, () -> Container.of(Idle.class, Wrong.class))
                .getMessage();
        for (String expected : List.of(
                "1610 Idle: has @ClusterSingleton but nothing to run",
                "1613 Wrong.cron: cron expression '61 * * * *': '61' is not a minute",
                "1613 Wrong.zone: 'Europe/Olso' is not a time zone",
                "1613 Wrong.never: has no times",
                "1613 Wrong.property: the property missing is not set",
                "1613 Wrong.unit: every: ",
                "1612 Wrong.parameter: cannot be scheduled",
                "Wrong.twin: has the name 'same'")) {
            assertTrue(message.contains(expected), expected + " in " + message);
        }
    }

    @Test
    void anApplicationHasOnlyTheServicesThatItUses() {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (Container plain = Container.of(Plain.class)) {
            assertEquals(List.of("default"), plain.get(Cluster.class).groups());
            assertTrue(Thread.getAllStackTraces().keySet().stream()
                    .noneMatch(thread ->
                            !before.contains(thread) && thread.getName().contains("service")));
            assertEquals(
                    "MUSTER-0801",
                    assertThrows(
                                    ServiceException.class,
                                    () -> plain.get(Locks.class).lock("a"))
                            .code());
        }
        try (Container lazy = Container.of(Lazy.class)) {
            assertEquals(
                    List.of("default", "muster-locks"), lazy.get(Cluster.class).groups());
        }
        try (Container configured = Container.with(Map.of("muster.services", "[Locks,]"), Plain.class)) {
            assertTrue(configured.get(Cluster.class).groups().contains("muster-locks"));
        }
        assertTrue(assertThrows(
                        RuntimeException.class, () -> Container.with(Map.of("muster.services", "lok"), Plain.class))
                .getMessage()
                .contains("'lok' is not one of"));
    }
}

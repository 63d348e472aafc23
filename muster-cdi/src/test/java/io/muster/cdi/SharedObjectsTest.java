package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An object with several references stays one object, also across the beans of a group. */
@MusterTest(
        nodes = 3,
        seed = 5,
        beans = {SharedObjectsTest.Users.class, SharedObjectsTest.Newcomers.class},
        config = {"muster.snapshot.entries=20", "muster.compaction.retain-entries=0"})
@Tag("slow")
class SharedObjectsTest {
    public static class User {
        boolean blocked;
    }

    @Replicated
    public static class Newcomers {
        private final List<User> all = new ArrayList<>();

        @Write
        public void add(User user) {
            all.add(user);
        }

        @Read
        public long blocked() {
            return all.stream().filter(user -> user.blocked).count();
        }
    }

    @Replicated
    public static class Users {
        private final Map<Integer, User> byId = new TreeMap<>();
        private final Map<String, User> byKey = new TreeMap<>();

        @Inject
        Newcomers newcomers;

        @Write
        public void add(int id) {
            User user = new User();
            byId.put(id, user);
            byKey.put("key" + id, user);
            newcomers.add(user);
        }

        @Write
        public void block(int id) {
            Objects.requireNonNull(byId.get(id)).blocked = true;
        }

        @Write(rollback = true)
        public void fail() {
            block(1);
            throw new IllegalStateException("undone");
        }

        @Read
        public long blocked() {
            return byKey.values().stream().filter(user -> user.blocked).count();
        }
    }

    private static void assertBlockingIsSeenEverywhere(Sim sim) {
        sim.bean("n1", Users.class).block(0);
        sim.converge();
        for (String node : List.of("n1", "n2", "n3")) {
            assertEquals(1, sim.bean(node, Users.class).blocked(), node);
            assertEquals(1, sim.bean(node, Newcomers.class).blocked(), node);
        }
    }

    @Test
    void afterARestartAndAnInstalledSnapshot(Sim sim) {
        sim.leader();
        sim.crash("n3");
        for (int id = 0; id < 70; id++) {
            sim.bean("n1", Users.class).add(id);
        }
        sim.restart("n3");
        sim.crash("n2");
        sim.restart("n2");
        sim.converge();
        assertBlockingIsSeenEverywhere(sim);
    }

    @Test
    void afterARollback(Sim sim) {
        Users users = sim.bean("n1", Users.class);
        users.add(0);
        users.add(1);
        assertThrows(IllegalStateException.class, users::fail);
        assertBlockingIsSeenEverywhere(sim);
    }
}

package io.muster.service.entity;

import static io.muster.service.entity.Accounts.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterException;
import io.muster.testing.scale.SeedRange;
import java.sql.Connection;
import java.sql.ResultSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class EntityFaultsTest {
    private static final Duration TIMEOUT = SECOND.multipliedBy(60);

    interface Newer {
        @Rpc(persisted = true)
        void mark(int number);
    }

    /** Repeats a call with its key, as a client does. */
    private static int repeat(
            Accounts accounts, String node, String key, EntityRef.Call<Accounts.Account, Integer, Exception> call)
            throws Exception {
        for (int tries = 1; ; tries++) {
            try {
                return accounts.on(node).ref("a").key(key).call(call);
            } catch (MusterException e) {
                assertTrue(e.retryable() && tries < 20, e::toString);
            }
        }
    }

    /** The steps of virtual time pass every point from before the first entry to after the reply. */
    @Test
    void aCrashAtAnyPointOfACallLeavesReplyStateAndTellsOnce() {
        Set<Long> timesRun = new TreeSet<>();
        SeedRange seeds = SeedRange.of(1, 8);
        for (long seed : seeds.toArray()) {
            try (Accounts accounts = new Accounts(seed)) {
                accounts.hook = (run, host) -> host.sleep(Duration.ofMillis(4));
                List<String> expected = new ArrayList<>();
                for (int millis = 0; millis < 40; millis += Boolean.getBoolean("muster.deep") ? 2 : 5) {
                    String item = "x" + millis;
                    String owner = accounts.owner("a");
                    String caller = accounts.cluster.other(owner);
                    String target = "t" + millis;
                    var reply = accounts.cluster.fork(
                            caller,
                            () -> repeat(accounts, caller, item, account -> {
                                account.pass(target, item);
                                return 0;
                            }));
                    accounts.sim.runFor(Duration.ofMillis(millis));
                    accounts.sim.crash(owner);
                    accounts.sim.await(reply);
                    accounts.sim.restart(owner);
                    accounts.sim.runFor(SECOND.multipliedBy(2));
                    expected.add("passed " + item);
                    assertEquals(expected, accounts.get("a").items());
                    assertEquals(List.of(item), accounts.get(target).items());
                    timesRun.add(accounts.runs.stream()
                            .filter(run -> run.item().equals("passed " + item))
                            .count());
                }
                accounts.sim.converge();
            }
        }
        assertTrue(Set.of(1L, 2L).containsAll(timesRun), timesRun::toString);
        assertTrue(!seeds.fixed() || timesRun.size() == 2, "crashes must strike both inside and outside a call");
    }

    @Test
    void anOldLeaderIsRefusedAndItsCallsCountOnce() {
        for (long seed : SeedRange.of(1, 10).toArray()) {
            try (Accounts accounts = new Accounts(seed)) {
                accounts.hook =
                        (run, host) -> host.sleep(SECOND.multipliedBy(run.id().equals("a") ? 1 : 0));
                String owner = accounts.owner("a");
                String caller = accounts.cluster.other(owner);
                var reply = accounts.cluster.fork(
                        caller, () -> repeat(accounts, caller, "k", account -> account.addTo("b", "x")));
                accounts.sim.runUntil("the nested call", TIMEOUT, () -> accounts.runs.size() == 2);
                accounts.sim.pause(owner, SECOND.multipliedBy(3));
                assertEquals(1, accounts.sim.await(reply));
                accounts.sim.runFor(SECOND.multipliedBy(4));
                assertEquals(List.of("added x"), accounts.get("a").items());
                assertEquals(List.of("x"), accounts.get("b").items());
                assertTrue(accounts.runs.get(2).token() > accounts.runs.get(1).token());
            }
        }
    }

    @Test
    void sqlThatWasCommittedBeforeACrashIsNotRepeated() throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID());
        try (Connection connection = database.getConnection();
                Accounts accounts = new Accounts(1, (services, type) -> services.useDataSource(database))) {
            connection.createStatement().execute("create table ledger (item varchar)");
            accounts.hook = (run, host) -> host.sleep(Duration.ofMillis(100));
            String owner = accounts.owner("a");
            String caller = accounts.cluster.other(owner);
            var reply =
                    accounts.cluster.fork(caller, () -> repeat(accounts, caller, "k", account -> account.book("x")));
            accounts.sim.runUntil("the method", TIMEOUT, () -> !accounts.runs.isEmpty());
            accounts.sim.partition(owner);
            accounts.sim.runFor(Duration.ofMillis(200));
            accounts.sim.crash(owner);
            assertEquals(1, accounts.sim.await(reply));
            assertEquals(List.of("x"), accounts.get("a").items());
            ResultSet rows = connection.createStatement().executeQuery("select count(*) from ledger");
            assertTrue(rows.next());
            assertEquals(List.of(1, 1), List.of(rows.getInt(1), accounts.runs.size()));
        }
    }

    @Test
    void theSqlOfAMethodThatReturnsAtItsInterruptIsRolledBack() throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID());
        try (Connection connection = database.getConnection();
                Accounts accounts = new Accounts(1, (services, type) -> services.useDataSource(database))) {
            connection.createStatement().execute("create table ledger (item varchar)");
            accounts.hook = (run, host) -> {
                if (accounts.runs.size() == 1) {
                    assertThrows(InterruptedException.class, () -> host.sleep(TIMEOUT));
                }
            };
            String owner = accounts.owner("a");
            String caller = accounts.cluster.other(owner);
            var reply =
                    accounts.cluster.fork(caller, () -> repeat(accounts, caller, "k", account -> account.book("x")));
            accounts.sim.runUntil("the method", TIMEOUT, () -> !accounts.runs.isEmpty());
            accounts.sim.partition(owner);
            assertEquals(1, accounts.sim.await(reply));
            ResultSet rows = connection.createStatement().executeQuery("select count(*) from ledger");
            assertTrue(rows.next());
            assertEquals(List.of(1, 2), List.of(rows.getInt(1), accounts.runs.size()));
        }
    }

    @Test
    void aCallThatEndsTheJvmIsSetAsideAndItsNeighboursAreNot() {
        for (long seed : SeedRange.of(1, 8).toArray()) {
            try (Accounts accounts = new Accounts(seed, (services, type) -> {}, "muster.shards", "1")) {
                AtomicReference<String> halted = new AtomicReference<>();
                accounts.hook = (run, host) -> {
                    host.sleep(Duration.ofMillis(200));
                    if (run.item().equals("halt")) {
                        halted.set(run.node());
                    }
                    host.sleep(SECOND);
                };
                accounts.on("n1").ref("a").tell(account -> account.add("halt"));
                List.of("a", "b", "c").forEach(id -> accounts.on("n1").ref(id).tell(account -> account.add("x")));
                for (int deaths = 0; deaths < 7; deaths++) {
                    accounts.sim.runUntil("the end of a JVM", TIMEOUT, () -> halted.get() != null);
                    String node = halted.getAndSet(null);
                    accounts.sim.crash(node);
                    accounts.sim.restart(node);
                }
                accounts.sim.runFor(SECOND.multipliedBy(9));
                assertNull(halted.get());
                assertEquals(
                        List.of("a"),
                        accounts.messages(StoredMessage.State.DEAD).stream()
                                .map(StoredMessage::entityId)
                                .toList());
                List.of("a", "b", "c")
                        .forEach(id ->
                                assertEquals(List.of("x"), accounts.get(id).items()));
            }
        }
    }

    @Test
    void handOversDoNotCountAgainstALongCall() {
        try (Accounts accounts = new Accounts(1, (services, type) -> {}, "muster.shards", "1")) {
            accounts.hook = (run, host) -> host.sleep(SECOND.multipliedBy(accounts.runs.size() < 9 ? 60 : 0));
            accounts.on("n1").ref("a").tell(account -> account.add("x"));
            for (int run = 1; run < 9; run++) {
                int expected = run;
                accounts.sim.runUntil("a delivery", TIMEOUT, () -> accounts.runs.size() == expected);
                String node = accounts.runs.getLast().node();
                accounts.sim.stop(node);
                accounts.sim.restart(node);
            }
            accounts.sim.runFor(SECOND.multipliedBy(3));
            assertEquals(List.of("x"), accounts.get("a").items());
            assertEquals(1, accounts.runs.getLast().delivery());
        }
    }

    @Test
    void aRollingUpdateToANewMethodLosesAndStallsNothing() {
        for (long seed : SeedRange.of(1, 8).toArray()) {
            Set<String> updated = new HashSet<>();
            List<Integer> marks = new ArrayList<>();
            try (Accounts accounts = new Accounts(seed, (services, type) -> {
                if (updated.contains(services.node().id())) {
                    type.group(self -> (Newer) marks::add, Newer.class);
                }
            })) {
                List<String> sent = new ArrayList<>();
                Consumer<String> load = node -> IntStream.range(0, 8).forEach(i -> {
                    String item = "x" + sent.size();
                    sent.add(item);
                    accounts.on(node).ref("a").tell(account -> account.add(item));
                    accounts.sim.runFor(Duration.ofMillis(100));
                });
                accounts.hook = (run, host) -> host.sleep(Duration.ofMillis(150));
                for (String node : accounts.sim.ids()) {
                    load.accept(accounts.cluster.other(node));
                    accounts.sim.stop(node);
                    load.accept(accounts.cluster.other(node));
                    updated.add(node);
                    accounts.sim.restart(node);
                    load.accept(accounts.cluster.other(node));
                    accounts.on(node).ref("b").as(Newer.class).tell(newer -> newer.mark(updated.size()));
                }
                accounts.sim.runFor(SECOND.multipliedBy(6));
                assertEquals(sent, accounts.get("a").items());
                assertEquals(List.of(1, 2, 3), marks);
                assertEquals(
                        sent, accounts.runs.stream().map(Accounts.Run::item).toList());
                for (int i = 1; i < accounts.runs.size(); i++) {
                    assertTrue(accounts.runs
                                    .get(i)
                                    .at()
                                    .minus(accounts.runs.get(i - 1).at())
                                    .toSeconds()
                            < 3);
                }
            }
        }
    }
}

package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.Consistency;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.config.ClientIds;
import io.muster.spi.CommandHandler;
import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.function.Executable;

/** Three simulated members and two clients with collections, locks and topics, for each test. */
public abstract class ClientFixture {
    protected static final String CLIENT = "n4";
    protected static final String OTHER_CLIENT = "n5";
    protected static final List<String> MEMBERS = List.of("n1", "n2", "n3");
    protected static final Duration SECOND = Duration.ofSeconds(1);
    protected static final Duration MINUTE = Duration.ofMinutes(1);

    /** Shorter than the intervals at which a waiting call looks again without a signal. */
    protected static final Duration MOMENT = Duration.ofMillis(100);

    private static final Logger LOG = Logger.getLogger("io.muster.service");

    /** The warnings of the services of all nodes. */
    protected final List<String> warnings = new CopyOnWriteArrayList<>();

    private final Handler collector = new Handler() {
        @Override
        public void publish(LogRecord record) {
            if (record.getLevel().intValue() >= Level.WARNING.intValue()) {
                warnings.add(record.getMessage());
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    private final Map<String, Services> services = new TreeMap<>();
    private final Map<String, Map<String, CommandHandler>> handlers = new TreeMap<>();
    protected final SimNodes sim;

    protected ClientFixture() {
        this(1, client -> {});
    }

    /** Starts the nodes; {@code onClientStart} runs at every start of a client. */
    protected ClientFixture(long seed, Consumer<Services> onClientStart) {
        sim = start(seed, onClientStart);
    }

    private SimNodes start(long seed, Consumer<Services> onClientStart) {
        LOG.addHandler(collector);
        Map<String, String> all = Map.of(
                "muster.election-timeout",
                "1s",
                "muster.heartbeat-interval",
                "250ms",
                "muster.collections.max-bytes",
                "4MiB",
                "muster.read.timeout",
                "5s");
        MusterConfig config = MusterConfig.read(all::get, all.keySet()).orThrow();
        SimNodes.Builder builder = SimNodes.builder(seed)
                .nodes(5)
                .founders(3)
                .properties(id -> MEMBERS.contains(id) ? Map.of() : Map.of("muster.role", "client"))
                .groups(id -> {
                    services.put(
                            id, Services.prepare(config, List.of(Service.COLLECTIONS, Service.LOCKS, Service.TOPICS)));
                    handlers.put(id, on(id).handlers());
                    return handlers.get(id);
                })
                .onStart(node -> {
                    Services started = on(ClientIds.nameOf(node.id()));
                    started.attach(node);
                    if (node.config().client()) {
                        onClientStart.accept(started);
                    }
                })
                .beforeStop(node -> on(ClientIds.nameOf(node.id())).close());
        all.forEach(builder::property);
        SimNodes started = builder.start();
        List.of(CLIENT, OTHER_CLIENT).forEach(started::restart);
        started.runFor(SECOND.multipliedBy(5));
        return started;
    }

    protected final Services on(String node) {
        return services.get(node);
    }

    /** Runs code as a task of a node. */
    protected final <T> CompletableFuture<T> fork(String node, Callable<T> code) {
        CompletableFuture<T> result = new CompletableFuture<>();
        sim.node(node).host().start("test", () -> {
            try {
                result.complete(code.call());
            } catch (Exception e) {
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    /** Injects one random fault into a member or a client, lets it last for a while, and ends it. */
    final void strike(SplittableRandom random) {
        String node = sim.ids().get(random.nextInt(5));
        Duration time = Duration.ofMillis(random.nextLong(100, 6000));
        switch (random.nextInt(5)) {
            case 0 -> sim.crash(node);
            case 1 -> sim.pause(node, time);
            case 2 -> sim.partition(node);
            case 3 -> sim.partition(MEMBERS.get(random.nextInt(3)), CLIENT);
            default -> MEMBERS.forEach(sim::crash);
        }
        sim.runFor(time);
        sim.heal();
        sim.ids().stream().filter(id -> !sim.isRunning(id)).toList().forEach(sim::restart);
        sim.runFor(Duration.ofMillis(random.nextLong(100, 4000)));
    }

    /** Returns the number of entries in the log of a group. */
    protected final long entries(String group) {
        return sim.node(sim.leader(group)).status(group).lastIndex();
    }

    /** Returns the number of rows in each table of a group. */
    protected final String rows(String group) {
        String leader = sim.leader(group);
        return sim.node(leader)
                .group(group)
                .read(
                        Consistency.LINEARIZABLE,
                        MINUTE,
                        () -> handlers.get(leader).get(group).showState("rows.", 100));
    }

    protected static void assertCode(String code, Executable call) {
        assertEquals(code, assertThrows(MusterException.class, call).code());
    }

    @AfterEach
    final void close() {
        LOG.removeHandler(collector);
        sim.close();
    }
}

package io.muster.service.sharding.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterStatus;
import io.muster.CommandRejectedException;
import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.entity.StoredMessage;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Task;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowState;
import io.muster.testing.scale.SeedRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Drives entities and workflows to their limits and past them, under several values of {@code
 * muster.limits.command-size}. Each request must be refused, or come to an end that an operator can see.
 */
class ShardLimitsTest {
    private static final int VALUE_MAX = 256 << 10;
    private static final List<Integer> COMMAND_SIZES = List.of(1 << 10, 256 << 10, 8 << 20, 16 << 10);

    private final AtomicInteger received = new AtomicInteger();

    enum Act {
        RESULT,
        STATE,
        TELLS,
        EXCEPTION,
        ERROR,
        FAULTY_EXCEPTION,
        CHILD,
        STATUS,
        SIGNAL
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Order(Act act, int size, int count, byte[] ballast) {}

    public interface Worker {
        @Rpc(persisted = true)
        byte[] perform(Order order);

        @Rpc(persisted = true)
        void receive(byte[] ballast);
    }

    public interface Steps {
        byte[] perform(Order order);
    }

    static final class Faulty extends RuntimeException {
        private static final long serialVersionUID = 1L;

        @Override
        public String getMessage() {
            throw new IllegalStateException("no message");
        }
    }

    private static byte[] resultOf(Order order) {
        return switch (order.act()) {
            case EXCEPTION -> throw new IllegalStateException("\u20ac".repeat(order.size()) + '\ud800');
            case ERROR -> throw new ServiceConfigurationError("no provider");
            case FAULTY_EXCEPTION -> throw new Faulty();
            default -> new byte[order.size()];
        };
    }

    private record SizedWorker(EntityContext self, Services services, AtomicInteger received) implements Worker {
        @Override
        public byte[] perform(Order order) {
            if (order.act() == Act.STATE) {
                self.save(new Order(order.act(), 0, 0, new byte[order.size()]));
            } else if (order.act() == Act.TELLS) {
                for (int i = 0; i < order.count(); i++) {
                    services.entities()
                            .of(Worker.class)
                            .ref("r" + i % 7)
                            .tell(other -> other.receive(new byte[order.size()]));
                }
            } else {
                return resultOf(order);
            }
            return new byte[0];
        }

        @Override
        public void receive(byte[] ballast) {
            received.incrementAndGet();
        }
    }

    private record Sized(Steps steps) implements WorkflowCode<Order, byte[]> {
        @Override
        public byte[] run(Order order, WorkflowContext wf) {
            return switch (order.act()) {
                case CHILD ->
                    wf.child(Sized.class, new Order(Act.STATE, order.size(), 1, order.ballast()))
                            .join();
                case STATE -> new byte[order.size()];
                case TELLS -> throw new WorkflowFailure("\u20ac".repeat(order.size()));
                case STATUS -> {
                    wf.status("\u20ac".repeat(order.size()));
                    wf.sleep(Duration.ofMillis(1));
                    yield new byte[0];
                }
                case SIGNAL -> wf.receive("value", Order.class).ballast();
                case ERROR, FAULTY_EXCEPTION -> order.count() % 2 == 0 ? resultOf(order) : steps.perform(order);
                case RESULT, EXCEPTION -> {
                    List<Task<byte[]>> tasks = IntStream.range(0, Math.min(order.count(), 50))
                            .mapToObj(i -> wf.start(() -> steps.perform(order)))
                            .toList();
                    tasks.forEach(Task::join);
                    yield new byte[0];
                }
            };
        }
    }

    static long[] seeds() {
        return SeedRange.of(2, 12).toArray();
    }

    private void deploy(Services services) {
        services.entities()
                .register(EntityType.<Worker>builder(
                                "worker", Worker.class, self -> new SizedWorker(self, services, received))
                        .maxDeliveries(2)
                        .build());
        Steps steps = services.workflowRegistry()
                .activities(Steps.class, ShardLimitsTest::resultOf, method -> ActivityOptions.DEFAULT.withRetries(0));
        services.workflowRegistry().register(Sized.class, WorkflowOptions.named("sized"), () -> new Sized(steps));
    }

    /** Returns a size that is small, or close to the limit of a value or of a command. */
    private static int size(SplittableRandom random, int commandSize) {
        return switch (random.nextInt(3)) {
            case 0 -> random.nextInt(100);
            case 1 -> VALUE_MAX + random.nextInt(-100, 20);
            default -> Math.min(commandSize, VALUE_MAX) + random.nextInt(-400, 20);
        };
    }

    private static Order order(SplittableRandom random, int commandSize) {
        Act act = Act.values()[random.nextInt(Act.values().length)];
        int size = size(random, commandSize);
        int count = size < 100 && random.nextInt(4) == 0 ? random.nextInt(999, 1002) : random.nextInt(1, 4);
        return new Order(act, size, count, new byte[random.nextInt(4) == 0 ? size(random, commandSize) : 0]);
    }

    private static boolean accepted(Runnable request) {
        try {
            request.run();
            return true;
        } catch (CommandRejectedException | OverloadedException refusal) {
            return false;
        } catch (ServiceException refusal) {
            assertEquals(ServiceException.Reason.INVALID, refusal.reason(), refusal::toString);
            return false;
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("deep")
    void everyRequestIsRefusedOrEnds(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int commandSize = COMMAND_SIZES.get((int) (seed - 1) % COMMAND_SIZES.size());
        Map<String, String> keys = Map.of(
                "muster.shards",
                "2",
                "muster.limits.command-size",
                "" + commandSize,
                "muster.log.segment-size",
                "" + Math.max(2 << 20, 5 * commandSize));
        try (ServiceCluster cluster =
                new ServiceCluster(seed, keys, this::deploy, Service.ENTITIES, Service.WORKFLOWS)) {
            cluster.sim().runFor(Duration.ofSeconds(5));
            Services services = cluster.on("n1");
            Entities<Worker> workers = services.entities().of(Worker.class);
            List<WorkflowHandle<byte[]>> started = new ArrayList<>();
            Map<String, Integer> tells = new TreeMap<>();
            for (int i = 0; i < 40; i++) {
                String key = "k" + i;
                Order order = order(random, commandSize);
                accepted(() -> tells.put(
                        workers.ref(key).tell(worker -> worker.perform(order)),
                        order.act() == Act.TELLS ? order.count() : 0));
                if (accepted(() -> started.add(services.workflows().start(Sized.class, key, order)))
                        && order.act() == Act.SIGNAL
                        && !accepted(() -> started.getLast()
                                .signal("value", new Order(Act.SIGNAL, 0, 0, new byte[order.size()])))) {
                    started.getLast().terminate("x".repeat(Math.min(order.size(), 300)));
                }
            }
            cluster.sim().runFor(Duration.ofSeconds(60));

            for (WorkflowHandle<byte[]> handle : started) {
                WorkflowInfo info = handle.describe();
                assertTrue(
                        info.state().closed()
                                || info.state() == WorkflowState.PARKED
                                || info.waitingFor().startsWith("child"),
                        info::toString);
            }
            services.entities()
                    .messages(StoredMessage.State.DEAD, "", 1000)
                    .forEach(dead -> tells.remove(dead.messageId()));
            assertEquals(tells.values().stream().mapToInt(count -> count).sum(), received.get());
            assertSettled(cluster);
        }
    }

    private static void assertSettled(ServiceCluster cluster) {
        Services services = cluster.on("n1");
        assertEquals(List.of(), services.entities().messages(StoredMessage.State.QUEUED, "", 10));
        assertEquals(List.of(), services.entities().messages(StoredMessage.State.RETRYING, "", 10));
        services.sharding().status().forEach(shard -> assertEquals(0, shard.outbox(), shard::toString));
        for (String id : cluster.sim().ids()) {
            assertNotEquals(
                    ClusterStatus.Phase.HALTED,
                    cluster.sim().node(id).glance("muster-shard-0").phase());
        }
    }
}

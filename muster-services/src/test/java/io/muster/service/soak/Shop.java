package io.muster.service.soak;

import io.muster.AlreadyAppliedException;
import io.muster.ApplyContext;
import io.muster.MusterNode;
import io.muster.StateMachine;
import io.muster.WriteOptions;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.job.JobOptions;
import io.muster.service.topic.DurableTopic;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowState;
import io.muster.testing.scale.Timeouts;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.UUID;

/** An application that uses every budget of a node, with values of one size that do not repeat. */
final class Shop {
    static final Duration TIMEOUT = Timeouts.seconds(30);

    /** A kind of call. Those that are {@code steady} leave little but history, so no budget may refuse them. */
    enum Kind {
        JOB(true),
        KEYED_JOB(true),
        CONSUMED_MESSAGE(true),
        WRITE(true),
        KEYED_WRITE(false),
        KEYED_CALL(false),
        FAILURE(false),
        STALLED_MESSAGE(false),
        MAP_ENTRY(false);

        final boolean steady;

        Kind(boolean steady) {
            this.steady = steady;
        }
    }

    interface Account {
        @Rpc(persisted = true)
        String statement();
    }

    static final class Mailer {
        void send(String text) {}
    }

    record Broken() implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) {
            throw new WorkflowFailure("declined");
        }
    }

    /** The replicated state that a rollout changes. A write returns its serial, the build and some text. */
    static final class Orders implements StateMachine<Orders.Place, String> {
        private long placed;

        record Place(int number, int size) {}

        @Override
        public String apply(Place order, ApplyContext context) {
            return ++placed + " " + codeVersion() + " " + text(placed, order.size());
        }

        @Override
        public String codeVersion() {
            return System.getProperty("build", "first");
        }
    }

    private final Services services;
    private final int size;
    private final int accounts;

    Shop(MusterNode.Builder node, int size, int accounts) {
        this.size = size;
        this.accounts = accounts;
        services = Services.start(
                node.group("default", new Orders()),
                Service.WORKFLOWS,
                Service.ENTITIES,
                Service.TOPICS,
                Service.COLLECTIONS);
        services.jobs().register(new Mailer(), "send", JobOptions.DEFAULT);
        services.workflowRegistry().register(Broken.class, WorkflowOptions.named("broken"), Broken::new);
        services.entities()
                .register(EntityType.<Account>builder(
                                "account", Account.class, self -> () -> text(new Random().nextLong(), size))
                        .build());
        topic("consumed").consume("reader", message -> {});
    }

    Services services() {
        return services;
    }

    boolean ready() {
        return services.node().groups().stream()
                .allMatch(group -> services.node().glance(group).ready());
    }

    /** Returns the sum of the metrics whose names begin with a prefix. */
    long metric(String prefix) {
        return services.node().metrics().subMap(prefix, prefix + "~").values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    private static String text(long seed, int size) {
        byte[] bytes = new byte[size / 4 * 3];
        new SplittableRandom(seed).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static String key(int number) {
        return UUID.nameUUIDFromBytes(Integer.toString(number).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    private DurableTopic<String> topic(String name) {
        return services.topics().durable(name, String.class);
    }

    private Map<Integer, String> map() {
        return services.collections().map("entries", Integer.class, String.class);
    }

    String write(int number, boolean keyed) {
        WriteOptions options = WriteOptions.of(TIMEOUT).withIdempotencyKey(keyed ? key(number) : null);
        return services.node()
                .group("default")
                .<String>writeAll(List.of(new Orders.Place(number, keyed ? size : 0)), options)
                .get(0);
    }

    /** Makes a call, and returns a receipt for {@link #keeps}. */
    long call(Kind kind, int number) {
        String value = text(number, size);
        return switch (kind) {
            case JOB, KEYED_JOB ->
                services.jobs()
                        .of(Mailer::send)
                        .enqueue(kind == Kind.JOB ? null : key(number), value, StartOptions.DEFAULT)
                        .runId()
                        .hashCode();
            case CONSUMED_MESSAGE -> topic("consumed").publish(value);
            case STALLED_MESSAGE -> topic("stalled").publish(value);
            case WRITE -> Long.parseLong(write(number, false).split(" ", -1)[0]);
            case KEYED_WRITE -> write(number, true).hashCode();
            case KEYED_CALL ->
                services.entities()
                        .of(Account.class)
                        .ref("a" + number % accounts)
                        .key(key(number))
                        .client()
                        .statement()
                        .hashCode();
            case FAILURE ->
                services.workflows()
                        .start(Broken.class, key(number), value)
                        .runId()
                        .hashCode();
            case MAP_ENTRY -> {
                map().put(number, value);
                yield 0;
            }
        };
    }

    /** Returns whether the cluster still has what it has promised for a call with a key, an offset or an entry. */
    boolean keeps(Kind kind, int number, long receipt) {
        return switch (kind) {
            case KEYED_WRITE, KEYED_CALL -> keepsKey(kind, number, receipt);
            case KEYED_JOB ->
                hasEnded(services.jobs().of(Mailer::send).handle(key(number)), WorkflowState.COMPLETED, receipt);
            case FAILURE ->
                hasEnded(services.workflows().handle(Broken.class, key(number)), WorkflowState.FAILED, receipt);
            case STALLED_MESSAGE ->
                topic("stalled").read(receipt, 1).getFirst().value().equals(text(number, size));
            case MAP_ENTRY -> text(number, size).equals(map().get(number));
            case JOB, WRITE, CONSUMED_MESSAGE -> throw new IllegalArgumentException(kind + " leaves only history");
        };
    }

    private boolean keepsKey(Kind kind, int number, long receipt) {
        try {
            return call(kind, number) == receipt;
        } catch (AlreadyAppliedException shrunk) {
            return true;
        }
    }

    private static boolean hasEnded(WorkflowHandle<?> handle, WorkflowState state, long receipt) {
        return handle.find()
                .filter(info -> info.state() == state && info.runId().hashCode() == receipt)
                .isPresent();
    }
}

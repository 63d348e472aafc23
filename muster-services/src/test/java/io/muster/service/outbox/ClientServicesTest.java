package io.muster.service.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.ReadTimeoutException;
import io.muster.ServiceException;
import io.muster.config.ClientIds;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.entity.EntityRef;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.entity.StoredMessage;
import io.muster.service.job.JobOptions;
import io.muster.service.job.JobType;
import io.muster.service.job.StoredSchedule;
import io.muster.service.management.internal.ApiRequest;
import io.muster.service.management.internal.ApiResponse;
import io.muster.service.management.internal.ManagementApi;
import io.muster.service.queue.QueueLimits;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowFailedException;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import io.muster.testing.SimNodes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Entities, workflows, jobs and the outbox through a client, whose code only the three members run. */
@Tag("slow")
class ClientServicesTest {
    private static final String CLIENT = "n4";
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final Map<String, String> KEYS = Map.of("muster.shards", "2");

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID();
    private final Map<String, Services> nodes = new TreeMap<>();
    private final List<String> done = new ArrayList<>();
    private final Set<String> workers = new TreeSet<>();
    private final Set<String> relays = new TreeSet<>();
    private boolean broken;
    private String clientShards = "2";
    private Connection connection;
    private SimNodes sim;
    private Services client;

    interface Tab {
        @Rpc(persisted = true)
        int add(String item);

        @Rpc
        Stream<Integer> upTo(int end);
    }

    final class Worker implements Tab {
        private final String node;

        Worker(String node) {
            this.node = node;
        }

        void send(String mail) {
            if (broken) {
                throw new IllegalStateException("a planned failure");
            }
            add(mail);
        }

        @Override
        public int add(String item) {
            workers.add(node);
            done.add(item);
            return done.size();
        }

        @Override
        public Stream<Integer> upTo(int end) {
            workers.add(node);
            return IntStream.range(0, end).boxed();
        }
    }

    private Connection connect() throws SQLException {
        return new org.h2.Driver().connect(url, new Properties());
    }

    @BeforeEach
    void start() throws SQLException {
        connection = connect();
        connection.setAutoCommit(false);

        SimNodes.Builder builder = SimNodes.builder(1)
                .nodes(4)
                .founders(3)
                .properties(id -> id.equals(CLIENT) ? Map.of("muster.role", "client") : Map.of())
                .groups(id -> {
                    Map<String, String> keys = new TreeMap<>(KEYS);
                    keys.put("muster.shards", id.equals(CLIENT) ? clientShards : "2");
                    MusterConfig config =
                            MusterConfig.read(keys::get, keys.keySet()).orThrow();
                    nodes.put(id, Services.prepare(config, List.of(Service.values())));
                    return nodes.get(id).handlers();
                })
                .onStart(node -> {
                    String name = ClientIds.nameOf(node.id());
                    nodes.get(name).attach(node);
                    deploy(name, nodes.get(name));
                });
        KEYS.forEach(builder::property);
        sim = builder.start();
        sim.runFor(Duration.ofSeconds(4));
        sim.restart(CLIENT);
        client = nodes.get(CLIENT);
    }

    private void deploy(String name, Services services) {
        services.useDataSource(Intercepted.source(this::connect, sql -> {
            if (sql.contains(OutboxFixture.DELETE)) {
                relays.add(name);
            }
        }));
        services.workflowRegistry()
                .register(OutboxFixture.Collect.class, WorkflowOptions.named("collect"), OutboxFixture.Collect::new);
        services.jobs().register(new Worker(name), "send", JobOptions.DEFAULT);
        services.entities()
                .register(EntityType.<Tab>builder("tab", Tab.class, self -> new Worker(name))
                        .build());
    }

    @AfterEach
    void stop() throws SQLException {
        sim.close();
        connection.close();
        assertFalse(workers.contains(CLIENT) || relays.contains(CLIENT), "the client has run work");
    }

    private EntityRef<Tab> tab() {
        return client.entities().of(Tab.class).ref("a");
    }

    private JobType<String> mail() {
        return client.jobs().of(Worker::send);
    }

    @Test
    void aNewClientCallsEntities() {
        assertEquals(1, tab().key("first").client().add("x"));
        sim.restart(CLIENT);
        client = nodes.get(CLIENT);
        assertEquals(1, tab().key("first").client().add("x"));
        tab().tell(it -> it.add("y"));
        try (Stream<Integer> numbers = tab().client().upTo(1000)) {
            assertEquals(IntStream.range(0, 1000).boxed().toList(), numbers.toList());
        }
        sim.runUntil("the tell", LIMIT, () -> done.equals(List.of("x", "y")));
    }

    @Test
    void aNewClientOperatesWorkflowsAndJobs() throws Exception {
        assertTrue(client.workflows().unready().isEmpty());
        WorkflowHandle<String> open = client.workflows().start(OutboxFixture.Collect.class, "a", "begin");
        open.signal("item", "one");
        open.signal("item", "end");
        assertEquals("begin one", open.join(LIMIT));
        var conflict = assertThrows(
                ServiceException.class, () -> client.workflows().start(OutboxFixture.Collect.class, "a", "other"));
        assertEquals(ServiceException.Reason.CONFLICT, conflict.reason());
        WorkflowHandle<String> cancelled = client.workflows().start(OutboxFixture.Collect.class, "b", "begin");
        cancelled.cancel();
        assertEquals(WorkflowState.CANCELLED, cancelled.await(LIMIT).state());
        assertEquals(
                2, client.workflows().search(WorkflowSearch.ALL).executions().size());

        broken = true;
        client.queues().setLimits("mail", QueueLimits.NONE.withConcurrency(1));
        WorkflowHandle<Void> job = mail().enqueue("j", "queued", StartOptions.DEFAULT.withQueue("mail"));
        assertThrows(WorkflowFailedException.class, () -> job.join(LIMIT));
        broken = false;
        job.retry();
        job.join(LIMIT);
        client.storedSchedules()
                .put("s", StoredSchedule.every(Duration.ofSeconds(5)), mail(), "due", StartOptions.DEFAULT);
        sim.runUntil("the schedule", LIMIT, () -> done.equals(List.of("queued", "due")));
    }

    @Test
    void aMemberRelaysTheRowsOfAClientAtOnceAndAlsoAfterItsDeath() throws SQLException {
        sim.runFor(Duration.ofSeconds(1));
        ConnectionOutbox writer = client.outbox().on(connection);
        writer.tell(tab(), it -> it.add("told"));
        writer.commit();
        // The singleton would leave the row alone for two seconds.
        sim.runUntil("the tell", Duration.ofSeconds(1), () -> done.equals(List.of("told")));

        sim.partition(CLIENT);
        writer.enqueue(mail(), "key", "mailed", StartOptions.DEFAULT);
        writer.commit();
        sim.crash(CLIENT);
        sim.runFor(LIMIT);
        assertEquals(List.of("told", "mailed"), done);
    }

    @Test
    void aClientWaitsForTheLevelOfAShardThatItDoesNotReach() {
        client.entities().messages(StoredMessage.State.DEAD, "", 1);
        // This tells the members of the client's build, and asks no shard for its level.
        client.topics().durable("warm", String.class).publish("up");
        sim.partition(CLIENT);
        MusterException refusal = assertThrows(ReadTimeoutException.class, () -> mail().enqueue("lost"));
        assertEquals(List.of(Outcome.DEFINITE, true), List.of(refusal.outcome(), refusal.retryable()));
        client.node().host().start("caller", () -> mail().enqueue("sent"));
        sim.runFor(Duration.ofMillis(300));
        sim.heal();
        sim.runFor(LIMIT);
        assertEquals(List.of("sent"), done);
    }

    @Test
    void aClientWithAnotherNumberOfShardsIsRefused() {
        for (String shards : List.of("1", "3")) {
            clientShards = shards;
            sim.restart(CLIENT);
            client = nodes.get(CLIENT);
            assertEquals(
                    "MUSTER-0850",
                    assertThrows(ServiceException.class, () -> tab().client().add("x"))
                            .code());
            assertEquals(
                    "MUSTER-0850",
                    assertThrows(ServiceException.class, () -> mail().enqueue("x"))
                            .code());
        }
    }

    @Test
    void operationsWorkOrNameTheRemedy() throws IOException {
        sim.runFor(Duration.ofSeconds(1));
        assertEquals(
                sim.leader("muster-shard-0"),
                client.sharding().status().getFirst().leader().orElseThrow());
        assertEquals(3, client.sharding().placement().nodes().size());
        assertEquals(List.of(), client.jobs().missing());
        assertEquals(
                "MUSTER-0996",
                assertThrows(ServiceException.class, () -> client.sharding().setWeight(1))
                        .code());
        assertTrue(get("status").contains("MUSTER-0996"));
        assertTrue(get("config").contains("muster.role"));
        assertEquals(
                List.of(),
                client.node().metrics().keySet().stream()
                        .filter(name -> name.matches("muster_(shard|problems|outbox_rows|tasks|activities).*"))
                        .toList());
    }

    private String get(String path) throws IOException {
        ApiResponse response = new ManagementApi(client)
                .handle(new ApiRequest(
                        "GET", path, "", name -> null, InputStream.nullInputStream(), "ada", "muster-admin"::equals));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        response.body().writeTo(out);
        return out.toString(StandardCharsets.UTF_8);
    }
}

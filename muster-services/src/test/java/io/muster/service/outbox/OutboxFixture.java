package io.muster.service.outbox;

import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.service.entity.EntityRef;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.job.JobOptions;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.TopicMessage;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.spi.ContextCarrier;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;

/** Three simulated nodes on one H2 database, with a workflow, a job, an entity and a topic. */
abstract class OutboxFixture {
    static final String DELETE = "delete from muster_outbox";
    static final String UPDATE = "update muster_outbox";

    /** Returns its input, followed by the signals that it gets until the signal "end". */
    record Collect() implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) {
            StringBuilder all = new StringBuilder(input);
            for (String next = wf.receive("item", String.class);
                    !next.equals("end");
                    next = wf.receive("item", String.class)) {
                all.append(' ').append(next);
            }
            return all.toString();
        }
    }

    interface Inbox {
        @Rpc(persisted = true)
        void add(String item);

        @Rpc
        default void glance() {}
    }

    final class Mailer {
        void send(String mail) {
            mails.add(mail + tenant.get());
        }
    }

    private final class Tenants implements ContextCarrier {
        @Override
        public Map<String, String> capture() {
            return tenant.get().isEmpty() ? Map.of() : Map.of("tenant", tenant.get());
        }

        @Override
        public Runnable restore(Map<String, String> values) {
            tenant.set(values.getOrDefault("tenant", ""));
            return tenant::remove;
        }
    }

    @SuppressWarnings("ThreadLocalUsage") // each test has its own
    final ThreadLocal<String> tenant = ThreadLocal.withInitial(() -> "");

    final Map<String, String> properties = new TreeMap<>(Map.of("muster.shards", "1"));
    final List<String> mails = new ArrayList<>();
    final List<String> told = new ArrayList<>();

    /** Tells whether the database fails a statement. */
    Predicate<String> fails = sql -> false;

    /** The connection that the data source lends instead of a new one, as in a JTA transaction. */
    @SuppressWarnings("ThreadLocalUsage") // each test has its own
    final ThreadLocal<Connection> enlisted = new ThreadLocal<>();

    ServiceCluster cluster;
    Connection connection;
    private final String url = "jdbc:h2:mem:" + UUID.randomUUID();

    void open() throws SQLException {
        connection = connect();
        cluster = new ServiceCluster(
                1, properties, this::deploy, Service.WORKFLOWS, Service.ENTITIES, Service.TOPICS, Service.OUTBOX);
        pass(4);
    }

    /** The mutation gate loads the driver again for each test, which {@code DriverManager} does not find. */
    private Connection newConnection() throws SQLException {
        return new org.h2.Driver().connect(url, new Properties());
    }

    Connection connect() throws SQLException {
        Connection made = newConnection();
        made.setAutoCommit(false);
        return made;
    }

    private void deploy(Services services) {
        services.addContextCarrier(new Tenants());
        services.useDataSource(Intercepted.source(
                () -> enlisted.get() == null
                        ? newConnection()
                        : Intercepted.connection(enlisted.get(), sql -> {}, false),
                sql -> {
                    if (fails.test(sql)) {
                        throw new SQLException("a planned outage");
                    }
                }));
        services.workflowRegistry().register(Collect.class, WorkflowOptions.named("collect"), Collect::new);
        services.jobs().register(new Mailer(), "send", JobOptions.DEFAULT);
        services.entities()
                .register(EntityType.<Inbox>builder("inbox", Inbox.class, self -> item -> told.add(item + tenant.get()))
                        .build());
        install(services);
    }

    /** Registers further code, at each start of a node. */
    void install(Services services) {}

    @AfterEach
    void close() throws SQLException {
        cluster.close();
        connection.close();
    }

    void pass(double seconds) {
        cluster.sim().runFor(Duration.ofMillis((long) (seconds * 1000)));
    }

    Services services() {
        return cluster.on(cluster.other());
    }

    ConnectionOutbox writer() {
        return services().outbox().on(connection);
    }

    DurableTopic<String> topic(String name) {
        return services().topics().durable(name, String.class);
    }

    EntityRef<Inbox> inbox() {
        return services().entities().of(Inbox.class).ref("a");
    }

    WorkflowHandle<String> workflow(String key) {
        return services().workflows().handle(Collect.class, key);
    }

    void writeEveryKind(OutboxWriter writer, String name) {
        writer.start(Collect.class, name, name);
        writer.signal(workflow(name), "item", "first");
        writer.signal(workflow(name), "item", "end");
        writer.enqueue(Mailer::send, name);
        writer.tell(inbox(), inbox -> inbox.add(name));
        writer.publish(topic("t"), name);
    }

    /** Commits one transaction that publishes messages. */
    void publish(String name, String... messages) throws SQLException {
        ConnectionOutbox writer = writer();
        Stream.of(messages).forEach(message -> writer.publish(topic(name), message));
        writer.commit();
    }

    List<String> published(String name) {
        return topic(name).read(0, 1000).stream().map(TopicMessage::value).toList();
    }

    List<OutboxDeadLetter> dead() {
        return services().outbox().deadLetters("", 100);
    }

    int rows() throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet count = statement.executeQuery("select count(*) from muster_outbox")) {
            count.next();
            return count.getInt(1);
        }
    }

    void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
        connection.commit();
    }

    long metric(String name) {
        return services().node().metrics().get(name);
    }
}

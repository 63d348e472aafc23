package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.OverloadedException;
import io.muster.WriteOptions;
import io.muster.service.internal.backlog.BacklogHandler;
import io.muster.service.job.JobOptions;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.Retention;
import io.muster.service.topic.internal.TopicModule;
import io.muster.service.work.internal.WorkflowModule;
import io.muster.spi.CommandHandler;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * An application with a chain of work: a write publishes an order, its consumer's write publishes the shipment to the
 * same topic, and the write for that enqueues a mail. One instance serves all nodes.
 */
public final class OrderChain {
    public static final String TOPIC = "chain";

    private static final String PADDING = " " + "x".repeat(60_000);

    /** The keys of the jobs that have sent each mail. */
    public final Map<String, Set<String>> mails = new ConcurrentSkipListMap<>();

    public boolean partnerDown;

    private final String group;
    private final Map<String, AutoCloseable> consumers = new TreeMap<>();
    private final Map<String, Desk> desks = new TreeMap<>();
    private final Map<String, BacklogHandler> sources = new TreeMap<>();

    /** The first letter of a command names its method: {@code p} publishes the rest, and {@code m} mails it. */
    private static final class Desk implements CommandHandler {
        private Services services;

        @Override
        public int number(byte[] command) {
            return command[0];
        }

        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
            String text = new String(command, StandardCharsets.UTF_8).substring(1);
            if (command[0] == 'p') {
                services.unwrap(TopicModule.class).durable(TOPIC, String.class).publish(text + PADDING);
            } else if (command[0] == 'm') {
                services.unwrap(WorkflowModule.class).jobs().enqueue(Mailer::send, text);
            }
            return command;
        }

        @Override
        public long digest() {
            return 1;
        }

        @Override
        public String unsavable() {
            return null;
        }

        @Override
        public void save(OutputStream out) {}

        @Override
        public void load(InputStream in) {}
    }

    final class Mailer {
        private final Services services;

        Mailer(Services services) {
            this.services = services;
        }

        void send(String id) {
            mails.computeIfAbsent(id, first -> new ConcurrentSkipListSet<>())
                    .add(services.workflowRegistry().activityContext().workflowKey());
        }
    }

    public OrderChain(String group) {
        this.group = group;
    }

    /** Returns the handler of the group for the next start of a node. */
    public CommandHandler handler(String node) {
        desks.put(node, new Desk());
        sources.put(node, new BacklogHandler(desks.get(node), List.of()));
        return sources.get(node);
    }

    /** Registers the job, before the node starts. */
    public void declare(String node, Services unstarted) {
        desks.get(node).services = unstarted;
        unstarted.unwrap(WorkflowModule.class).jobs().register(new Mailer(unstarted), "send", JobOptions.DEFAULT);
    }

    /** Starts the relays and the consumer of a member. */
    public void install(Services services) {
        BacklogHandler source = sources.get(services.node().id());
        services.unwrap(TopicModule.class).relay(group, source);
        services.unwrap(WorkflowModule.class).relay(group, source);
        AutoCloseable consumer = topic(services).consume("shipping", message -> {
            if (partnerDown) {
                throw new IllegalStateException("the partner is down");
            }
            String id = message.value().replace(PADDING, "");
            write(services, id.startsWith("+") ? "m" + id.substring(1) : "p+" + id);
        });
        consumers.put(services.node().id(), consumer);
    }

    public static DurableTopic<String> topic(Services services) {
        return services.topics().durable(TOPIC, String.class);
    }

    /** Writes a command, which is also its idempotency key. */
    public void write(Services services, String command) {
        services.node()
                .group(group)
                .call(
                        command.getBytes(StandardCharsets.UTF_8),
                        WriteOptions.of(Duration.ofSeconds(10)).withIdempotencyKey(command));
    }

    /** Takes the partner down, and places orders until one is refused. Returns the accepted ones. */
    public List<String> fill(Services services) {
        partnerDown = true;
        topic(services).retain(new Retention(Duration.ofDays(1), 512 << 10, Retention.Policy.REFUSE));
        List<String> accepted = new ArrayList<>();
        OverloadedException full = assertThrows(OverloadedException.class, () -> {
            for (int i = 0; i < 200; i++) {
                write(services, "porder" + i);
                accepted.add("order" + i);
            }
        });
        assertTrue(full.getMessage().contains("[" + TOPIC + "]"), full::getMessage);
        return accepted;
    }

    /** Returns whether nothing waits in a member's backlog or in the topic. */
    public boolean isDrained(Services services) {
        return !sources.get(services.node().id()).holdsAny()
                && topic(services).status().consumers().stream().allMatch(each -> each.lag() == 0);
    }

    public void stopConsumers() throws Exception {
        for (AutoCloseable consumer : consumers.values()) {
            consumer.close();
        }
    }
}

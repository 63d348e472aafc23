package io.muster.service.mixed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.ApplyContext;
import io.muster.Consistency;
import io.muster.Group;
import io.muster.MusterNode;
import io.muster.WriteOptions;
import io.muster.apply.handler.HandlerTraits;
import io.muster.apply.handler.WorkSource;
import io.muster.config.ClientIds;
import io.muster.scope.ReplayScope;
import io.muster.service.Services;
import io.muster.service.internal.WriteScope;
import io.muster.service.internal.backlog.BacklogHandler;
import io.muster.service.job.JobOptions;
import io.muster.service.topic.TopicMessage;
import io.muster.service.topic.TopicStatus;
import io.muster.service.topic.internal.ChangeFeed;
import io.muster.service.topic.internal.MessageType;
import io.muster.service.topic.internal.TopicModule;
import io.muster.service.work.internal.WorkflowModule;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.spi.CommandHandler;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes to a group whose events feed a topic. The topic has the event of each write once, in the order of the writes.
 * Each write also enqueues a job and publishes a message, and is preceded by one that does so and is rolled back.
 * Only CDI has an API for change streams, so this class connects the group to the topic as the extension does.
 */
final class ChangeStreamWorkload implements Workload {
    private static final String TOPIC = "tickets";
    private static final String COPIES = "ticket-copies";
    private static final String ROLLED_BACK = "rolled-back";
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Gives each command the next number, as its reply and as an event. An empty command does nothing. */
    private static final class Dispenser implements HandlerTraits.Provider, WorkSource {
        private long issued;
        private boolean rolledBack;
        private Services services;

        @Override
        public HandlerTraits traits() {
            return HandlerTraits.NONE.with(this);
        }

        @Override
        public boolean startsWork(byte[] command) {
            return command.length > 0;
        }

        @Override
        public boolean hasRolledBack() {
            return rolledBack;
        }

        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
            if (command.length == 0) {
                return command;
            }
            String ticket = (issued + 1) + " " + new String(command, UTF_8);
            services.unwrap(WorkflowModule.class).jobs().enqueue(Printer::print, ticket);
            services.unwrap(TopicModule.class).durable(COPIES, String.class).publish(ticket);
            rolledBack = ticket.endsWith(ROLLED_BACK);
            if (rolledBack) {
                return command;
            }
            issued++;
            // Some events exceed the limit of the entries that an older member may apply.
            boolean large = issued % 16 == 0
                    && Objects.requireNonNull(ReplayScope.current()).keepsEvents();
            context.publish(large ? ticket + " ".repeat(257 << 10) : ticket);
            return ticket.getBytes(UTF_8);
        }

        @Override
        public long digest() {
            return issued;
        }

        @Override
        public @Nullable String unsavable() {
            return null;
        }

        @Override
        public void save(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(issued);
        }

        @Override
        public void load(InputStream in) throws IOException {
            issued = new DataInputStream(in).readLong();
        }
    }

    /** An attempt may be repeated, so the oracle compares the keys of the jobs. */
    final class Printer {
        private final Services services;

        Printer(Services services) {
            this.services = services;
        }

        void print(String ticket) {
            jobsByTicket
                    .computeIfAbsent(ticket, first -> new TreeSet<>())
                    .add(services.workflowRegistry().activityContext().workflowKey());
        }
    }

    private final Map<String, Set<String>> jobsByTicket = new TreeMap<>();
    private final Keys keys;
    private final Tally tally;
    private final Map<String, Dispenser> dispensers = new TreeMap<>();
    private final Map<String, BacklogHandler> sources = new TreeMap<>();
    private final Set<String> tickets = new TreeSet<>();
    private final Set<String> requests = new TreeSet<>();
    private Recovery recovery = Recovery.NONE;

    ChangeStreamWorkload(Keys keys, Tally tally) {
        this.keys = keys;
        this.tally = tally;
    }

    private static Group group(Services services) {
        return services.node().group(MusterNode.DEFAULT_GROUP);
    }

    private static List<String> stream(Services services) {
        return read(services, TOPIC);
    }

    private static List<String> read(Services services, String topic) {
        var durable = services.topics().durable(topic, String.class);
        List<String> all = new ArrayList<>();
        // Large events end a page early.
        for (List<TopicMessage<String>> page = durable.read(0, 1000);
                !page.isEmpty();
                page = durable.read(page.getLast().offset() + 1, 1000)) {
            page.forEach(message -> all.add(message.value().stripTrailing()));
        }
        return all;
    }

    @Override
    public List<String> outcomes() {
        return List.of("change stream: event", "write: job");
    }

    @Override
    public void declare(String node, Map<String, CommandHandler> groups) {
        ChangeFeed feed = new ChangeFeed(TOPIC, String.class, MessageType.of(String.class));
        dispensers.put(node, new Dispenser());
        sources.put(node, new BacklogHandler(dispensers.get(node), List.of(feed)));
        groups.put(MusterNode.DEFAULT_GROUP, sources.get(node));
    }

    @Override
    public void declare(String node, Services unstarted) {
        dispensers.get(node).services = unstarted;
        unstarted.unwrap(WorkflowModule.class).jobs().register(new Printer(unstarted), "print", JobOptions.DEFAULT);
    }

    @Override
    public void install(Services services) {
        BacklogHandler source = sources.get(ClientIds.nameOf(services.node().id()));
        services.unwrap(TopicModule.class).relay(MusterNode.DEFAULT_GROUP, source);
        services.unwrap(WorkflowModule.class).relay(MusterNode.DEFAULT_GROUP, source);
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        requests.add(id);
        WriteOptions options = WriteOptions.of(TIMEOUT).withIdempotencyKey(keys.of(id));
        return services -> {
            group(services).call(ROLLED_BACK.getBytes(UTF_8), WriteOptions.of(TIMEOUT));
            tickets.add(
                    new String(group(services).call(id.getBytes(UTF_8), options).bytes(), UTF_8));
        };
    }

    @Override
    public void recovered(Recovery kind, Instant time) {
        recovery = kind;
        requests.clear();
        tickets.clear();
    }

    private long issued(Services services) {
        Dispenser local = dispensers.get(services.node().id());
        return group(services).read(Consistency.LINEARIZABLE, TIMEOUT, local::digest);
    }

    private static long number(String ticket) {
        return Long.parseLong(ticket.substring(0, ticket.indexOf(' ')));
    }

    @Override
    public boolean idle(Services services) {
        BacklogHandler source = sources.get(services.node().id());
        if (Stream.of(WriteScope.Kind.values()).anyMatch(source::holds)
                || jobs(services).anyMatch(count -> !count.state().closed())
                || !jobsByTicket.keySet().containsAll(tickets)) {
            return false;
        }
        return recovery == Recovery.FORCED
                ? stream(services).containsAll(tickets)
                : stream(services).size() >= issued(services);
    }

    @Override
    public void verify(Services services) {
        List<String> all = stream(services);
        if (recovery == Recovery.RESTORE) {
            assertEquals(
                    LongStream.rangeClosed(1, issued(services)).boxed().toList(),
                    all.stream().map(ChangeStreamWorkload::number).toList(),
                    "the numbers in the change stream");
        }
        List<String> stream = all.stream()
                .filter(ticket -> requests.contains(ticket.substring(ticket.indexOf(' ') + 1)))
                .toList();
        assertEquals(requests.size(), stream.size(), "the length of the change stream");
        List<String> inOrder = tickets.stream()
                .sorted(Comparator.comparingLong(ChangeStreamWorkload::number))
                .toList();
        assertEquals(inOrder, stream, "the change stream");
        stream.forEach(event -> tally.count("change stream: event"));
        verifyWork(services, recovery == Recovery.FORCED ? inOrder : all);
    }

    private static Stream<WorkflowSearch.Count> jobs(Services services) {
        return services.workflows().counts().stream()
                .filter(count -> count.type().equals("job:Printer.print") && count.count() > 0);
    }

    /** A forced new cluster may hold the groups at different times, so only the later writes count there. */
    private void verifyWork(Services services, List<String> applied) {
        assertEquals(
                List.of(),
                jobsByTicket.keySet().stream()
                        .filter(ticket -> ticket.endsWith(ROLLED_BACK))
                        .toList(),
                "the jobs of writes that were rolled back");
        for (String ticket : applied) {
            assertEquals(1, jobsByTicket.getOrDefault(ticket, Set.of()).size(), "the jobs of write " + ticket);
            tally.count("write: job");
        }
        assertEquals(
                applied,
                read(services, COPIES).stream()
                        .filter(ticket -> recovery != Recovery.FORCED || applied.contains(ticket))
                        .toList(),
                "the publications");
        if (recovery != Recovery.FORCED) {
            assertEquals(
                    issued(services),
                    jobs(services).mapToLong(WorkflowSearch.Count::count).sum(),
                    "the number of jobs");
        }
    }

    @Override
    public void verifyGone(Services services) {
        assertEquals(List.of(), stream(services), "events after their retention");
        // The first event creates the topic, and a recovery may have gone back to before it.
        services.topics().list().stream()
                .map(TopicStatus::name)
                .filter(Set.of(TOPIC, COPIES)::contains)
                .forEach(services.topics()::delete);
        // A group removes expired sessions and keys when it applies a command.
        group(services).call(new byte[0], WriteOptions.of(TIMEOUT));
    }
}

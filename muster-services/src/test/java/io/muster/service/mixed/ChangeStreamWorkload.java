package io.muster.service.mixed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.ApplyContext;
import io.muster.Consistency;
import io.muster.Group;
import io.muster.MusterNode;
import io.muster.WriteOptions;
import io.muster.config.ClientIds;
import io.muster.service.Services;
import io.muster.service.topic.TopicMessage;
import io.muster.service.topic.internal.ChangeSource;
import io.muster.service.topic.internal.MessageType;
import io.muster.service.topic.internal.TopicModule;
import io.muster.spi.CommandHandler;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes to a group whose events feed a topic. The topic has the event of each write once, in the order of the writes.
 * Only CDI has an API for change streams, so this class connects the group to the topic as the extension does.
 */
final class ChangeStreamWorkload implements Workload {
    private static final String TOPIC = "tickets";
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Gives each command the next number, as its reply and as an event. An empty command does nothing. */
    private static final class Dispenser implements CommandHandler {
        private long issued;

        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
            if (command.length == 0) {
                return command;
            }
            String ticket = ++issued + " " + new String(command, UTF_8);
            context.publish(ticket);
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

    private final Keys keys;
    private final Tally tally;
    private final Map<String, Dispenser> dispensers = new TreeMap<>();
    private final Map<String, ChangeSource> sources = new TreeMap<>();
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
        return services.topics().durable(TOPIC, String.class).read(0, 1000).stream()
                .map(TopicMessage::value)
                .toList();
    }

    @Override
    public List<String> outcomes() {
        return List.of("change stream: event");
    }

    @Override
    public void declare(String node, Map<String, CommandHandler> groups) {
        ChangeSource.Feed feed = new ChangeSource.Feed(TOPIC, String.class, MessageType.of(String.class));
        dispensers.put(node, new Dispenser());
        sources.put(node, new ChangeSource(dispensers.get(node), List.of(feed)));
        groups.put(MusterNode.DEFAULT_GROUP, sources.get(node));
    }

    @Override
    public void install(Services services) {
        ((TopicModule) services.topics())
                .relay(
                        MusterNode.DEFAULT_GROUP,
                        sources.get(ClientIds.nameOf(services.node().id())));
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        requests.add(id);
        WriteOptions options = WriteOptions.of(TIMEOUT).withIdempotencyKey(keys.of(id));
        return services -> tickets.add(
                new String(group(services).call(id.getBytes(UTF_8), options).bytes(), UTF_8));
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
    }

    @Override
    public void verifyGone(Services services) {
        assertEquals(List.of(), stream(services), "events after their retention");
        // The first event creates the topic, and a recovery may have gone back to before it.
        if (services.topics().list().stream().anyMatch(topic -> topic.name().equals(TOPIC))) {
            services.topics().delete(TOPIC);
        }
        // A group removes expired sessions and keys when it applies a command.
        group(services).call(new byte[0], WriteOptions.of(TIMEOUT));
    }
}

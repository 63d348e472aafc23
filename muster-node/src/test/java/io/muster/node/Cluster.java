package io.muster.node;

import io.muster.ClusterStatus;
import io.muster.CommandResult;
import io.muster.Consistency;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.WriteOptions;
import io.muster.log.FileDevice;
import io.muster.log.LogDevice;
import io.muster.log.LogStore;
import io.muster.raft.Membership;
import io.muster.spi.CommandHandler;
import io.muster.spi.RunningNode;
import io.muster.spi.Storage;
import io.muster.transport.NioTransport;
import io.muster.transport.Resolver;
import io.muster.transport.Transport;
import io.muster.transport.TransportConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Nodes in this process, on loopback sockets and real files, with the timing of the testing preset. */
final class Cluster implements AutoCloseable {
    static final String GROUP = MusterNode.DEFAULT_GROUP;
    static final String SECOND = "second";
    static final Duration TIMEOUT = Duration.ofSeconds(20);
    /** How many each JVM has; the tests of other modules lease theirs from 20,000 on. */
    private static final int PORTS = 4_000;

    private static final int PORTS_FROM = 12_000 + Math.floorMod(Integer.getInteger("muster.test.jvm", 0), 2) * PORTS;

    private static final AtomicInteger NEXT_PORT = new AtomicInteger(new SecureRandom().nextInt(PORTS));

    private final Path directory;
    private int founders;
    private List<Integer> ports;
    private final Map<String, String> extra = new TreeMap<>();
    private final @Nullable Member[] members;
    private final Map<Integer, String> hosts = new TreeMap<>();
    private boolean bare;
    private boolean byName;
    private List<String> moreGroups = List.of();
    Map<String, Supplier<CommandHandler>> kinds = Map.of();
    UnaryOperator<LogStore> log = UnaryOperator.identity();
    Function<Path, LogDevice> disk = FileDevice::new;
    Resolver resolver = Resolver.SYSTEM;
    Storage storage = Storage.STANDARD;

    /**
     * A running node.
     *
     * @param node the node
     * @param journal its state
     * @param gate its sockets
     */
    record Member(RunningNode node, Journal journal, GatedTransport gate) {
        String id() {
            return node.id();
        }

        ClusterStatus status() {
            return node.status(GROUP);
        }

        /** Why it is not ready; {@code "null"} if it is. */
        String reason() {
            return String.valueOf(status().reason());
        }

        long leadingTerm() {
            return node.leadingTerm(GROUP);
        }

        /** Writes a line and returns the number that it got. */
        int write(String line) {
            return write(line, WriteOptions.of(TIMEOUT));
        }

        int write(String line, WriteOptions options) {
            try {
                CommandResult result = node.group(GROUP)
                        .submit(line.getBytes(StandardCharsets.UTF_8), options)
                        .get(options.timeout().toMillis() + 5_000, TimeUnit.MILLISECONDS);
                return Integer.parseInt(new String(result.bytes(), StandardCharsets.UTF_8));
            } catch (ExecutionException e) {
                if (e.getCause() instanceof MusterException failure) {
                    throw failure;
                }
                throw new AssertionError(e);
            } catch (InterruptedException | TimeoutException e) {
                throw new AssertionError(e);
            }
        }

        List<String> read() {
            return node.group(GROUP).read(Consistency.LINEARIZABLE, TIMEOUT, journal::lines);
        }

        List<String> local() {
            return node.group(GROUP).read(Consistency.LOCAL, TIMEOUT, journal::lines);
        }
    }

    private Cluster(Path directory, int count) {
        this.directory = directory;
        this.founders = count;
        this.ports = freePorts(count);
        this.members = new @Nullable Member[count];
    }

    /** A cluster of nodes that do not run yet. */
    static Cluster of(Path directory, int count) {
        return new Cluster(directory, count);
    }

    /** The same, started. */
    static Cluster started(Path directory, int count) {
        Cluster cluster = of(directory, count);
        cluster.startFirst(count);
        return cluster;
    }

    private static List<Integer> freePorts(int count) {
        return IntStream.range(0, count).map(i -> freePort()).boxed().toList();
    }

    /** One that nobody gets who connects, nor another test of this process; others begin elsewhere. */
    private static int freePort() {
        while (true) {
            int port = PORTS_FROM + Math.floorMod(NEXT_PORT.getAndIncrement(), PORTS);
            try (ServerSocket free = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return free.getLocalPort();
            } catch (BindException e) {
                // taken: the next one
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Peers are named by their addresses only. */
    Cluster bare() {
        bare = true;
        return this;
    }

    /** Only the first nodes found the cluster; the others know the address of the last founder and join. */
    Cluster founders(int count) {
        founders = count;
        return this;
    }

    /** Each node has a second group, with a journal of its own. */
    Cluster twoGroups() {
        return moreGroups(List.of(SECOND));
    }

    /** Each node has more groups than the default one, each with a journal of its own. */
    Cluster moreGroups(List<String> names) {
        moreGroups = names;
        return this;
    }

    String address(int i) {
        return "127.0.0.1:" + ports.get(i);
    }

    /** Where a node keeps its data. */
    Path data(int i) {
        return directory.resolve("n" + (i + 1));
    }

    /** Nodes on addresses of their own, at one port, which find each other by a name. */
    Cluster byName(Resolver zone) {
        byName = true;
        resolver = zone;
        return this;
    }

    /** Where a node listens from its next start on. */
    void move(int i, String host) {
        hosts.put(i, host);
    }

    /** Every node listens at another port from its next start on. */
    void moveAll() {
        ports = freePorts(members.length);
    }

    Cluster with(String key, String value) {
        extra.put(key, value);
        return this;
    }

    MusterConfig config(int i) {
        Map<String, String> keys = new TreeMap<>();
        keys.put("muster.preset", "testing");
        keys.put("muster.node.id", "n" + (i + 1));
        keys.put("muster.node.port", ports.get(i).toString());
        keys.put("muster.data.dir", data(i).toString());
        // each start fills two segments, and there are hundreds of starts
        keys.put("muster.log.segment-size", "2MiB");
        keys.put("muster.limits.command-size", "256KiB");
        keys.put("muster.shutdown.timeout", "5s");
        // how full the disk is that tests run on must not show in what nodes say
        keys.put("muster.disk.low-watermark", "0%");
        if (byName) {
            keys.put("muster.node.host", hosts.getOrDefault(i, "127.0.0." + (i + 1)));
            keys.put("muster.node.port", ports.get(0).toString());
            keys.put("muster.discovery.dns", "cluster.example");
            keys.put("muster.discovery.poll-interval", "200ms");
            keys.put("muster.bootstrap.expect", Integer.toString(ports.size()));
        } else if (i >= founders) {
            keys.put("muster.bootstrap.join", "true");
            keys.put("muster.peers", address(founders - 1));
        } else if (founders > 1) {
            StringBuilder peers = new StringBuilder();
            for (int p = 0; p < founders; p++) {
                peers.append(p == 0 ? "" : ",")
                        .append(bare ? "" : "n" + (p + 1) + "=")
                        .append("127.0.0.1:")
                        .append(ports.get(p));
            }
            keys.put("muster.peers", peers.toString());
        }
        keys.putAll(extra);
        return MusterConfig.read(keys::get, keys.keySet()).orThrow();
    }

    Member start(int i) {
        Journal journal = new Journal();
        GatedTransport[] gate = new GatedTransport[1];
        UnaryOperator<LogStore> wrapping = log;
        Function<Path, LogDevice> opening = disk;
        Resolver asked = resolver;
        Surroundings surroundings = new Surroundings() {
            @Override
            public Transport transport(TransportConfig config) {
                gate[0] = new GatedTransport(NioTransport.open(config, System::nanoTime, new SecureRandom()));
                return gate[0];
            }

            @Override
            public LogDevice device(Path at) {
                return opening.apply(at);
            }

            @Override
            public Resolver resolver() {
                return asked;
            }

            @Override
            public LogStore log(LogStore opened) {
                return wrapping.apply(opened);
            }
        };
        Map<String, CommandHandler> groups = new TreeMap<>(Map.of(GROUP, journal));
        moreGroups.forEach(name -> groups.put(name, new Journal()));
        RunningNode node = new NodeAssembly(config(i), groups, kinds, 0, surroundings, storage).start();
        Member member = new Member(node, journal, Objects.requireNonNull(gate[0]));
        members[i] = member;
        return member;
    }

    void startFirst(int count) {
        for (int i = 0; i < count; i++) {
            start(i);
        }
    }

    Member get(int i) {
        return Objects.requireNonNull(members[i]);
    }

    void stop(int i) {
        get(i).node.close();
        members[i] = null;
    }

    /** Kills the loop of a node: its connections break, its log is let go of, nothing is handed over. */
    void kill(int i) {
        get(i).gate.dies = true;
        get(i).gate.wakeup();
        Await.until("the loop is dead", () -> get(i).status().phase() == ClusterStatus.Phase.HALTED);
        stop(i);
    }

    List<Member> running() {
        List<Member> all = new ArrayList<>();
        for (Member member : members) {
            if (member != null) {
                all.add(member);
            }
        }
        return all;
    }

    /** Place of a node, also after it has stopped. */
    int indexOf(Member member) {
        return Integer.parseInt(member.id().substring(1)) - 1;
    }

    /** Waits until exactly one of the nodes that run and are not cut off leads. */
    Member leader() {
        Member[] found = new Member[1];
        Await.until("one leader", () -> {
            List<Member> leaders = running().stream()
                    .filter(m -> !m.gate.cut && m.leadingTerm() > 0)
                    .sorted(Comparator.comparingLong(Member::leadingTerm))
                    .toList();
            if (leaders.size() == 1) {
                found[0] = leaders.get(0);
            }
            return leaders.size() == 1;
        });
        return Objects.requireNonNull(found[0]);
    }

    List<Member> others(Member one) {
        return running().stream().filter(m -> !m.equals(one)).toList();
    }

    /** Waits until all running nodes are ready and know so many members, each of which votes. */
    void awaitVoters(int count) {
        awaitVoters(GROUP, count);
    }

    void awaitVoters(String group, int count) {
        Await.until(count + " vote in " + group, () -> running().stream()
                .map(each -> each.node.status(group))
                .allMatch(seen -> seen.ready()
                        && seen.members().size() == count
                        && seen.members().stream().allMatch(member -> member.role() == io.muster.Member.Role.VOTER)));
    }

    /** Waits for the entry that names the data of all founders: the last one that a leader appends unasked. */
    void awaitNamed() {
        Await.until("the founders are named", () -> running().stream()
                .map(each -> each.gate.configuration)
                .anyMatch(sent -> sent != null
                        && Membership.decode(sent.payload()).members().stream()
                                .allMatch(member -> Profile.of(member).data() != 0)));
    }

    /** Waits until no running node misses any member. */
    void awaitContact() {
        Await.until("all are in contact", () -> running().stream()
                .flatMap(each -> each.status().members().stream())
                .noneMatch(member -> member.state() == io.muster.Member.State.UNREACHABLE));
    }

    /** Waits until all running nodes have applied the same, and compares what it came to. */
    void converge() {
        Await.until("all have applied the same", () -> {
            List<ClusterStatus> all = running().stream().map(Member::status).toList();
            ClusterStatus first = all.get(0);
            return all.stream()
                    .allMatch(s -> s.appliedIndex() == first.appliedIndex()
                            && s.appliedIndex() == s.commitIndex()
                            && s.digest() == first.digest()
                            && s.commitIndex() == s.lastIndex());
        });
    }

    @Override
    public void close() {
        for (Member member : running()) {
            member.journal.gate.countDown();
        }
        for (Member member : running()) {
            member.node.close();
        }
    }
}

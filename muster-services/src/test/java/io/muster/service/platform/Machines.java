package io.muster.service.platform;

import io.muster.ApplyContext;
import io.muster.ClusterStatus;
import io.muster.Consistency;
import io.muster.Group;
import io.muster.Member;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.StateMachine;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.node.storage.GroupIds;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.entity.EntityContext;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.spi.CommandHandler;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import io.muster.testing.SimNodes;
import io.muster.testing.sim.SimNode;
import io.muster.wire.FormatNumber;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The machines of a simulated platform, with callers that record what was acknowledged. */
final class Machines implements AutoCloseable {
    static final Duration STEP = Duration.ofMillis(50);
    static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int COUNT = 9;

    /** A plain state machine that keeps the numbers which it was given. */
    public static final class Numbers implements StateMachine<Integer, Integer> {
        final Set<Integer> all = new TreeSet<>();

        @Override
        public Integer apply(Integer number, ApplyContext context) {
            all.add(number);
            return all.size();
        }

        @Override
        public void save(SnapshotOut out) {
            out.values("all", Integer.class, all);
        }

        @Override
        public void load(SnapshotIn in) {
            in.values("all", Integer.class, all);
        }
    }

    /** An entity that does the same in a placed shard. */
    public interface Account {
        @Rpc(persisted = true)
        void add(int number);

        @Rpc
        List<Integer> all();
    }

    record Saved(List<Integer> all) {}

    private record SavedAccount(EntityContext self) implements Account {
        @Override
        public void add(int number) {
            self.save(new Saved(Stream.concat(all().stream(), Stream.of(number)).toList()));
        }

        @Override
        public List<Integer> all() {
            return self.state(Saved.class).map(Saved::all).orElse(List.of());
        }
    }

    private record Call(String group, int number, CompletableFuture<?> answer) {}

    final SimNodes sim;
    final List<String> live = new ArrayList<>(List.of("n1", "n2", "n3"));
    final Map<String, Build> builds = new TreeMap<>();
    final Set<String> witnesses = new TreeSet<>();
    final Map<String, Set<Integer>> acknowledged = new TreeMap<>();
    final List<String> timeline = new ArrayList<>();
    boolean partitions;

    private final SplittableRandom random;
    private final boolean placed;
    private final Map<String, String> common = new TreeMap<>(Map.of(
            "muster.election-timeout", "500ms",
            "muster.heartbeat-interval", "125ms",
            "muster.limits.command-size", "8KiB",
            "muster.log.segment-size", "128KiB",
            "muster.snapshot.entries", "100",
            "muster.compaction.retain-entries", "10"));
    private final Map<String, List<String>> peers = new TreeMap<>();
    private final Map<String, Services> services = new TreeMap<>();
    private final List<Call> open = new ArrayList<>();
    private int numbers;
    private long steps;
    private long healAt = -1;

    /** Starts three machines, which form their cluster as in production. */
    Machines(long seed, boolean placed, boolean witness, boolean previousRelease) {
        this.random = new SplittableRandom(seed);
        this.placed = placed;
        if (placed) {
            common.putAll(Map.of("muster.placement.enabled", "true", "muster.shards", "2"));
        }
        if (witness) {
            witnesses.add("n2");
        }
        live.forEach(id -> builds.put(id, Build.WITHOUT));
        live.forEach(id -> peers.put(id, List.copyOf(live)));
        this.sim = SimNodes.builder(seed)
                .nodes(COUNT)
                .founders(live.size())
                .prepare(world -> {
                    world.askPeersAtStart();
                    world.nodes()
                            .forEach(node -> node.announceFormat(
                                    previousRelease ? FormatNumber.PREVIOUS : FormatNumber.CURRENT));
                })
                .properties(this::properties)
                .groups(this::groups)
                .onStart(this::attach)
                .start();
    }

    private Map<String, String> properties(String id) {
        Map<String, String> keys = new TreeMap<>(common);
        keys.put("muster.role", witnesses.contains(id) ? "witness" : "voter");
        keys.put("muster.groups.retired", builds.get(id) == Build.RETIRING ? Build.OPTIONAL : "");
        keys.put(
                "muster.peers",
                peers.get(id).stream().map(each -> each + "=" + each + ":9993").collect(Collectors.joining(",")));
        return keys;
    }

    private Map<String, CommandHandler> groups(String id) {
        Map<String, CommandHandler> handlers = new LinkedHashMap<>();
        builds.get(id).groups().forEach(name -> handlers.put(name, TypedStateMachine.of(new Numbers())));
        if (placed) {
            services.put(
                    id,
                    Services.prepare(
                            MusterConfig.read(common::get, common.keySet()).orThrow(), List.of(Service.ENTITIES)));
            handlers.putAll(services.get(id).handlers());
        }
        return handlers;
    }

    private void attach(MusterNode node) {
        if (placed) {
            services.get(node.id()).attach(node);
            if (!witnesses.contains(node.id())) {
                services.get(node.id())
                        .entities()
                        .register(EntityType.<Account>builder("account", Account.class, SavedAccount::new)
                                .build());
            }
        }
    }

    void note(String event) {
        timeline.add(sim.now().toMillis() + " ms: " + event);
    }

    /** Starts a machine, which lists itself and the machines that will stay. */
    void start(String id, Build build, Collection<String> staying) {
        note(id + " starts " + build + (witnesses.contains(id) ? " as a witness" : ""));
        builds.put(id, build);
        peers.put(id, Stream.concat(staying.stream(), Stream.of(id)).distinct().toList());
        machine(id).announceFormat(FormatNumber.CURRENT);
        sim.restart(id);
        if (!live.contains(id)) {
            live.add(id);
        }
    }

    /** Ends some machines together. One that has not stopped within its grace period is killed. */
    void end(List<String> ids, boolean orderly) {
        note(ids + (orderly ? " get SIGTERM" : " are killed"));
        live.removeAll(ids);
        if (orderly) {
            for (String id : ids.stream().filter(sim::isRunning).toList()) {
                MusterNode node = sim.node(id);
                Services own = services.get(id);
                node.host().start("stop", () -> {
                    Optional.ofNullable(own).ifPresent(Services::close);
                    node.close();
                });
            }
            await(Duration.ofMinutes(1), () -> ids.stream().noneMatch(sim::isRunning));
        }
        ids.forEach(sim::crash);
    }

    private SimNode machine(String id) {
        return sim.world().node(sim.ids().indexOf(id));
    }

    /** Returns why a machine is not ready, as its health check would, or null. */
    String reason(String id) {
        MusterNode node = sim.node(id);
        return node.groups().stream()
                .flatMap(group -> Stream.ofNullable(node.glance(group).reason()))
                .findFirst()
                .orElse(null);
    }

    boolean await(Duration limit, BooleanSupplier condition) {
        for (long left = limit.dividedBy(STEP); left > 0; left--) {
            if (condition.getAsBoolean()) {
                return true;
            }
            step();
        }
        return condition.getAsBoolean();
    }

    void run(Duration time) {
        await(time, () -> false);
    }

    private void step() {
        sim.runFor(STEP);
        steps++;
        if (healAt >= 0 && (steps > healAt || !partitions)) {
            note("the network heals");
            sim.heal();
            healAt = -1;
        } else if (partitions && healAt < 0 && !live.isEmpty() && random.nextInt(100) == 0) {
            String id = live.get(random.nextInt(live.size()));
            note(id + " is cut off");
            sim.partition(id);
            healAt = steps + random.nextInt(random.nextInt(4) == 0 ? 300 : 40);
        }
        // A liveness probe restarts a node that halts because it has missed a retirement.
        for (String id : live.stream()
                .filter(each -> steps % 20 == 0 && String.valueOf(reason(each)).contains("MUSTER-0210"))
                .toList()) {
            note(id + " has halted, and is restarted");
            sim.crash(id);
            sim.restart(id);
        }
        open.removeIf(call -> {
            if (call.answer.state() == Future.State.SUCCESS) {
                acknowledged.computeIfAbsent(call.group, _ -> new TreeSet<>()).add(call.number);
            }
            return call.answer.isDone();
        });
        List<String> running = sim.ids().stream().filter(sim::isRunning).toList();
        if (steps % 5 == 0 && !running.isEmpty()) {
            write(running.get(random.nextInt(running.size())));
        }
    }

    private void write(String id) {
        List<String> groups = builds.get(id).groups();
        String group = groups.get(random.nextInt(groups.size()));
        int number = ++numbers;
        open.add(new Call(group, number, sim.node(id).group(group).writeAsync(number, Duration.ofSeconds(2))));
    }

    /** Writes to two entities through a machine that is ready. */
    void writeToShards(String id) {
        for (String key : placed && !witnesses.contains(id) ? List.of("a", "b") : List.<String>of()) {
            int number = ++numbers;
            try {
                account(id, key).add(number);
                acknowledged
                        .computeIfAbsent("account " + key, _ -> new TreeSet<>())
                        .add(number);
            } catch (MusterException e) {
                note("a call of " + key + " fails: " + e.getMessage());
            }
        }
    }

    private Account account(String id, String key) {
        return services.get(id).entities().of(Account.class).get(key);
    }

    /** Returns the numbers in a group or an account, as a linearizable read on a machine finds them. */
    Set<Integer> read(String id, String name) {
        if (name.startsWith("account ")) {
            return new TreeSet<>(
                    account(id, name.substring("account ".length())).all());
        }
        Group group = sim.node(id).group(name);
        return group.read(Consistency.LINEARIZABLE, TIMEOUT, () -> new TreeSet<>(group.machine(Numbers.class).all));
    }

    /** Returns the voters of a group as a machine knows them. */
    Set<String> voters(String id, String group) {
        return sim.node(id).glance(group).members().stream()
                .filter(Member::voter)
                .map(Member::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns whether every group has a leader and three voters, and no machine that has gone. */
    boolean haveOnlyLiveMembers() {
        return live.stream()
                .map(sim::node)
                .flatMap(node -> Stream.concat(Stream.of(GroupIds.CATALOG_NAME), node.groups().stream())
                        .map(node::glance))
                .allMatch(status -> status.ready()
                        && status.members().stream().filter(Member::voter).count() >= 3
                        && status.members().stream().allMatch(member -> live.contains(member.id()) && member.voter()));
    }

    /** Describes the groups of the live machines. */
    String describe() {
        StringBuilder text = new StringBuilder();
        for (String id : live.stream().filter(sim::isRunning).toList()) {
            for (String group : Stream.concat(Stream.of(GroupIds.CATALOG_NAME), sim.node(id).groups().stream())
                    .toList()) {
                ClusterStatus status = sim.node(id).glance(group);
                text.append("\n  %s %s: %s of %s in term %d, %d of %d committed, %s, %s"
                        .formatted(
                                id,
                                group,
                                status.role(),
                                status.leaderId(),
                                status.term(),
                                status.commitIndex(),
                                status.lastIndex(),
                                status.members().stream()
                                        .map(member -> member.id() + " " + member.role())
                                        .sorted()
                                        .toList(),
                                status.reason()));
            }
        }
        return text.toString();
    }

    @Override
    public void close() {
        sim.close();
    }
}

package io.muster.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a group on an in-memory network and disks from one seed, for tests of elections, replication, snapshots and
 * membership changes. The simulator in muster-testing covers encoding, files and the full set of invariants.
 */
final class ToyGroup {
    private record Flying(Message message, int fromIncarnation, int toIncarnation) {}

    final SplittableRandom random;
    final List<ToyNode> nodes = new ArrayList<>();
    private final List<Flying> network = new ArrayList<>();
    private final TreeMap<Long, Long> leaderOfTerm = new TreeMap<>();
    private final List<Entry> committed = new ArrayList<>();
    private final Membership initialMembers;
    private final ElectionTiming timing;
    private final long[] cut = new long[16];
    double loss;
    private long now;
    private long token;
    /** The number of membership changes and leadership transfers started. */
    int begun;
    /** Node key of the witness, or 0. Must be set before any snapshot is taken. */
    private final long witness;
    /** How often the witness was elected. */
    int witnessLed;

    ToyGroup(int size, long seed) {
        this(size, 0, seed, Probe.TIMING);
    }

    /** Creates a group with additional running nodes that are not members yet. */
    ToyGroup(int size, int nonMembers, long seed, ElectionTiming timing) {
        this(size, nonMembers, seed, timing, 0);
    }

    /** Creates a group with a witness. */
    ToyGroup(int size, int nonMembers, long seed, ElectionTiming timing, long witness) {
        this.timing = timing;
        this.witness = witness;
        random = new SplittableRandom(seed);
        initialMembers = Membership.ofVoters(LongStream.rangeClosed(1, size).toArray());
        LongStream.rangeClosed(1, size + nonMembers).forEach(key -> nodes.add(new ToyNode(key)));
        nodes.forEach(this::start);
    }

    private ToyNode node(long key) {
        return nodes.get((int) key - 1);
    }

    void start(ToyNode node) {
        if (node.replica == null) {
            Membership known = initialMembers.member(node.key) == null ? Membership.NONE : initialMembers;
            node.start(new ReplicaConfig(
                    node.key, 1, known, timing, ReplicationLimits.DEFAULT, random.nextLong(), node.key == witness));
            step(node, new Input.Tick(now));
        }
    }

    void crash(ToyNode node) {
        node.crash(random);
    }

    /** Cuts a node off, or reconnects it. */
    void isolate(ToyNode node, boolean isolated) {
        cut[(int) node.key] = isolated ? 1 : 0;
    }

    void run(int steps) {
        for (int i = 0; i < steps; i++) {
            now++;
            for (ToyNode node : nodes) {
                step(node, new Input.Tick(now));
                if (node.key == witness && node.replica != null && status(node).successor() == 0) {
                    step(node, new Input.TransferAsked(++token, 0));
                }
                if (random.nextInt(3) > 0) {
                    sync(node);
                }
                if (node.fetchFrom != 0 && random.nextInt(8) == 0) {
                    fetch(node);
                }
            }
            deliver();
        }
    }

    private void sync(ToyNode node) {
        long sequence = node.replica == null ? 0 : node.sync();
        if (sequence > 0) {
            step(node, new Input.Persisted(sequence));
        }
    }

    /** Delivers the source node's current snapshot. The receiver may crash before its log records it. */
    private void fetch(ToyNode node) {
        ToyNode from = node(node.fetchFrom);
        ToyNode.Saved offered = from.saved;
        node.fetchFrom = 0;
        if (node.replica == null || from.replica == null || offered == null || cut[(int) from.key] != 0) {
            return;
        }
        if (from.key == witness) {
            throw new AssertionError("node " + node.key + " was offered a snapshot by a witness");
        }
        ToyNode.Saved own = node.saved;
        if (own != null && own.mark().last().index() >= offered.mark().last().index()) {
            return;
        }
        node.saved = offered;
        if (loss > 0 && random.nextInt(3) == 0) {
            crash(node);
        } else {
            step(node, new Input.SnapshotFetched(offered.mark()));
        }
    }

    /** Takes a snapshot, which allows the node to compact its log. */
    void snapshot(ToyNode node) {
        ToyNode.Saved old = node.saved;
        boolean fresh = !node.applied.isEmpty()
                && (old == null || old.state().size() < node.applied.size())
                && node.replica != null;
        if (fresh) {
            step(node, new Input.SnapshotTaken(node.save(initialMembers), random.nextInt(6)));
        }
    }

    private void deliver() {
        List<Flying> flying = new ArrayList<>(network);
        network.clear();
        for (Flying each : flying) {
            ToyNode from = node(each.message.from());
            ToyNode to = node(each.message.to());
            boolean lost = random.nextDouble() < loss
                    || cut[(int) from.key] != cut[(int) to.key]
                    || from.incarnation != each.fromIncarnation
                    || to.incarnation != each.toIncarnation;
            if (random.nextInt(4) == 0) {
                network.add(each);
            } else if (!lost) {
                step(to, new Input.Received(each.message));
            }
        }
    }

    void propose() {
        for (ToyNode node : nodes) {
            step(node, new Input.Proposed(List.of(new Proposal(++token, EntryKind.COMMAND, Payload.wrap(new byte[] {
                (byte) token
            })))));
        }
    }

    /** Submits the change to every node. Only a leader starts it. */
    void change(List<Membership.Change> changes) {
        nodes.forEach(node -> step(node, new Input.MembershipAsked(++token, changes)));
    }

    void transfer(long target) {
        nodes.forEach(node -> step(node, new Input.TransferAsked(++token, target)));
    }

    private void step(ToyNode node, Input input) {
        Replica replica = node.replica;
        if (replica == null) {
            return;
        }
        replica.step(input, node.effects);
        for (Effect effect : node.effects.take()) {
            switch (effect) {
                case Write write -> node.write(write);
                case Effect.Send send ->
                    network.add(new Flying(
                            send.message(),
                            node.incarnation,
                            node(send.message().to()).incarnation));
                case Effect.Apply apply -> apply(node, apply.entries());
                case Effect.Fetch fetch -> step(node, new Input.Fetched(fetch.reader(), node.read(fetch)));
                case Effect.FetchSnapshot fetch -> node.fetchFrom = fetch.from();
                case Effect.Restore restore -> restore(node, restore.mark());
                case Effect.Announce announce -> announced(node, announce);
                case Effect.Halt halt -> throw new AssertionError("node " + node.key + ": " + halt.reason());
                case Effect.Began began -> begun++;
                case Effect.Accepted accepted -> {}
                case Effect.RefuseProposal refused -> {}
                case Effect.AnswerRead answer -> {}
                case Effect.RefuseRead refused -> {}
                case Effect.RefuseRequest refused -> {}
                case Effect.Distrust distrust ->
                    throw new AssertionError("node " + distrust.peer() + " has lost " + distrust.index());
            }
        }
    }

    private void announced(ToyNode node, Effect.Announce announce) {
        if (announce.role() == Role.LEADER) {
            witnessLed += node.key == witness ? 1 : 0;
            Long other = leaderOfTerm.putIfAbsent(announce.term(), node.key);
            if (other != null && other != node.key) {
                throw new AssertionError("S1: " + other + " and " + node.key + " lead term " + announce.term());
            }
        }
    }

    private void apply(ToyNode node, List<Entry> entries) {
        for (Entry entry : entries) {
            node.applied.add(entry);
            check(node, node.applied.size());
        }
        step(node, new Input.Applied(node.applied.size()));
    }

    private void restore(ToyNode node, SnapshotMark mark) {
        ToyNode.Saved saved = node.saved;
        if (saved == null || !saved.mark().equals(mark)) {
            throw new AssertionError("node " + node.key + " shall restore " + mark + " and holds " + saved);
        }
        node.applied.clear();
        node.applied.addAll(saved.state());
        check(node, node.applied.size());
        step(node, new Input.Applied(mark.last().index()));
    }

    private void check(ToyNode node, int index) {
        Entry entry = node.applied.get(index - 1);
        if (index == committed.size() + 1) {
            committed.add(entry);
        }
        if (entry.index() != index || !committed.get(index - 1).equals(entry)) {
            throw new AssertionError("S5: " + committed.get(index - 1) + " and " + entry + " on " + node.key);
        }
    }

    int committed() {
        return committed.size();
    }

    Status status(ToyNode node) {
        if (node.replica == null) {
            throw new IllegalStateException("node " + node.key + " is down");
        }
        return node.replica.status();
    }

    @Nullable
    ToyNode leader() {
        ToyNode found = null;
        for (ToyNode node : nodes) {
            if (node.replica != null
                    && status(node).role() == Role.LEADER
                    && (found == null || status(node).term() > status(found).term())) {
                found = node;
            }
        }
        return found;
    }

    /** Returns whether all members hold and have applied everything. */
    boolean allApplied() {
        ToyNode leader = leader();
        Membership members = leader == null ? initialMembers : status(leader).membership();
        return nodes.stream()
                .filter(node -> members.member(node.key) != null)
                .allMatch(node -> node.applied.size() == committed.size());
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(": " + committed.size() + " committed");
        nodes.forEach(node ->
                text.append("\n").append(node.key).append(' ').append(node.replica == null ? "down" : status(node)));
        return text.toString();
    }
}

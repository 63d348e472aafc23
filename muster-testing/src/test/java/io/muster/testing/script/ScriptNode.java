package io.muster.testing.script;

import io.muster.raft.Effect;
import io.muster.raft.Effects;
import io.muster.raft.Entry;
import io.muster.raft.HardState;
import io.muster.raft.Input;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Replica;
import io.muster.raft.ReplicaConfig;
import io.muster.raft.Restored;
import io.muster.raft.Role;
import io.muster.raft.Write;
import io.muster.testing.checker.Ledger;
import io.muster.testing.checker.ReplicaNodeView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A scripted node: a production replica, a disk that loses non-durable writes in a crash, and a state machine that
 * records command names.
 */
final class ScriptNode extends ReplicaNodeView {
    private final ScriptWorld world;
    private final ReplicaConfig config;
    private final Disk disk = new Disk();
    private final Snapshots snapshots;
    private final Deque<Entry> toApply = new ArrayDeque<>();
    private final Deque<Input> answers = new ArrayDeque<>();
    private @Nullable Replica replica;
    private Effects effects = new Effects();
    private int incarnation;
    private long ticks;
    private boolean candidacy;
    private @Nullable String halted;

    ScriptNode(ScriptWorld world, ReplicaConfig config) {
        super(world.committed());
        this.world = world;
        this.config = config;
        this.snapshots = new Snapshots(world, this);
        reset(new Replica(config, Restored.empty(), 0).status());
    }

    @Override
    public String name() {
        return ScriptFormat.node(key());
    }

    @Override
    public ReplicaConfig config() {
        return config;
    }

    @Override
    public boolean running() {
        return replica != null;
    }

    @Override
    public int incarnation() {
        return incarnation;
    }

    Disk disk() {
        return disk;
    }

    Snapshots snapshots() {
        return snapshots;
    }

    @Nullable
    String halted() {
        return halted;
    }

    /** Returns the number of committed entries that wait for the script's {@code apply} command. */
    int waitingToApply() {
        return toApply.size();
    }

    void start(boolean withoutState) {
        if (replica != null) {
            throw new CommandException(name() + " is already running");
        }
        Disk.Log log = disk.durable();
        Ledger found = new Ledger();
        found.startAt(log.base(), world.committed().log());
        for (Entry entry : log.entries()) {
            found.add(entry);
        }
        HardState state = withoutState ? HardState.INITIAL : log.state();
        Replica started;
        try {
            started = new Replica(config, log.restored(state).with(snapshots.saved()), 0);
        } catch (InvariantViolation refused) {
            world.highlight(name() + " does not start: " + refused.getMessage());
            return;
        }
        journal.recovered(name(), found, state);
        snapshots.start();
        incarnation++;
        replica = started;
        effects = new Effects();
        halted = null;
        ticks = 0;
        reset(started.status());
        given = null;
        world.checkers().started(this);
        world.line(name() + " starts with " + ScriptFormat.state(state) + " last="
                + ScriptFormat.id(found.idAt(found.last())));
        step(new Input.Tick(0));
    }

    /** Crashes the node, keeping the first {@code kept} of its unsynced writes. */
    void stop(int kept) {
        if (replica == null) {
            throw new CommandException(name() + " is not running");
        }
        int lost = disk.crash(kept);
        replica = null;
        toApply.clear();
        answers.clear();
        int messages = world.wire().lose(key());
        world.highlight(name() + " stops, " + lost + " writes and " + messages + " messages are lost");
    }

    /** Makes the oldest pending writes durable, and reports that to the replica if {@code told} is true. */
    void makeDurable(int count, boolean told) {
        long sequence = 0;
        for (int i = 0; i < count; i++) {
            sequence = disk.force();
            journal.forced(sequence);
        }
        if (count > 0) {
            world.checkers().forced(this);
            if (told && replica != null) {
                step(new Input.Persisted(sequence));
            }
        }
    }

    /** Applies up to {@code count} pending entries in order. */
    void apply(int count) {
        long last = 0;
        for (int i = 0; i < count && !toApply.isEmpty(); i++) {
            Entry entry = toApply.removeFirst();
            world.checkers().applying(this, entry);
            last = entry.index();
            snapshots.applied(entry);
            world.line(name() + " applies " + ScriptFormat.entry(entry));
            world.calls().applied(this, entry);
        }
        if (last > 0) {
            step(new Input.Applied(last));
            world.calls().serve(this);
        }
    }

    void tick() {
        step(new Input.Tick(++ticks));
    }

    /** Advances time until this node starts a pre-vote. */
    void campaign() {
        if (status.role() == Role.LEADER) {
            throw new CommandException(name() + " is the leader and cannot campaign");
        }
        candidacy = false;
        int timeoutTicks =
                5 * (config.timing().electionTicks() + config.timing().jitterTicks());
        for (int i = 0; i < timeoutTicks && !candidacy; i++) {
            tick();
        }
        if (!candidacy) {
            throw new CommandException(name() + " did not campaign within " + timeoutTicks + " ticks");
        }
    }

    /** Passes an input to the replica, executes its effects, and then handles the inputs that they produce. */
    void step(Input input) {
        Replica now = replica;
        if (now == null) {
            throw new CommandException(name() + " is not running");
        }
        before = status;
        given = input;
        world.checkers().stepping(this, input);
        now.step(input, effects);
        List<Effect> asked = effects.take();
        for (Effect effect : asked) {
            if (effect instanceof Write write) {
                world.checkers().writing(this, write);
                journal.issue(write);
                disk.issue(write);
            }
        }
        status = now.status();
        if (now.halted() == null) {
            // A halting step drops its effects, so the replica's state no longer matches its disk.
            world.checkers().stepped(this);
        }
        if (status.commit() > before.commit()) {
            world.highlight(name() + " commits " + status.commit());
        }
        for (Effect effect : asked) {
            carryOut(effect);
        }
        if (world.diskIsFast()) {
            makeDurable(disk.waiting().size(), true);
        }
        if (world.appliesAtOnce()) {
            apply(toApply.size());
        }
        while (!answers.isEmpty() && replica != null) {
            step(answers.removeFirst());
        }
    }

    private void carryOut(Effect effect) {
        switch (effect) {
            case Write write -> world.line(name() + " asks for " + ScriptFormat.write(write));
            case Effect.Send send -> world.send(this, send.message());
            case Effect.Apply apply -> toApply.addAll(apply.entries());
            case Effect.Fetch fetch -> {
                world.line(name() + " reads " + fetch.from() + " to " + fetch.to() + " from its disk for "
                        + (fetch.reader() == 0 ? "its state" : ScriptFormat.node(fetch.reader())));
                answers.add(new Input.Fetched(fetch.reader(), disk.read(fetch.from(), fetch.to(), fetch.maxBytes())));
            }
            case Effect.FetchSnapshot fetch -> snapshots.offered(fetch);
            case Effect.Restore restore -> {
                toApply.clear();
                world.checkers().restoring(this, restore.mark());
                snapshots.restore(restore.mark());
                answers.add(new Input.Applied(restore.mark().last().index()));
            }
            case Effect.Distrust lost ->
                world.highlight(
                        name() + " distrusts " + ScriptFormat.node(lost.peer()) + ", which has lost " + lost.index());
            case Effect.Began begun -> world.line(name() + " begins it");
            case Effect.RefuseRequest refused ->
                world.highlight(name() + " refuses it: " + ScriptFormat.refusal(refused.refusal()));
            case Effect.Accepted accepted -> world.calls().accepted(this, accepted);
            case Effect.RefuseProposal refused -> world.calls().refused(this, refused);
            case Effect.AnswerRead answer -> world.calls().confirmed(this, answer);
            case Effect.RefuseRead refused -> world.calls().refused(this, refused);
            case Effect.Announce announce -> {
                candidacy |= announce.role() == Role.CANDIDATE || announce.role() == Role.LEADER;
                String leader = announce.leader() == 0 || announce.leader() == key()
                        ? ""
                        : " of " + ScriptFormat.node(announce.leader());
                world.highlight(name() + " is " + announce.role().name().toLowerCase(java.util.Locale.ROOT) + leader
                        + " in term " + announce.term());
            }
            case Effect.Halt halt -> {
                halted = halt.reason();
                world.halted(this);
                world.highlight(name() + " halts: " + halt.reason());
            }
        }
    }
}

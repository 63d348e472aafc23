package io.muster.node.voiding;

import io.muster.ServiceException;
import io.muster.codec.msgpack.Unpacker;
import io.muster.log.LogDevice;
import io.muster.node.groups.GroupAccess;
import io.muster.node.groups.GroupTable;
import io.muster.node.groups.LocalGroup;
import io.muster.node.groups.NodeAccess;
import io.muster.node.resync.Resync;
import io.muster.node.state.ApplyGate;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.spi.Repeater;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Connects the {@code ApplyGate} of each group of a node to the {@code PromiseFile} and to the other members. It runs a
 * recovery task for a group only while that group is stopped at a write. Thread-safe.
 */
public final class FailedWrites implements ApplyGate.Recovery {

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final Duration RETRY = Duration.ofMillis(250);

    private final NodeAccess node;
    private final LogDevice files;
    private final PromiseFile promises;
    private final long startedMillis;
    private final Map<ApplyGate, Task> tasks = new HashMap<>();
    private volatile @Nullable GroupTable table;

    /** Reads the promises in the data directory. */
    public FailedWrites(NodeAccess node, LogDevice files) {
        this.node = node;
        this.files = files;
        this.promises = new PromiseFile(files);
        this.startedMillis = node.environment().clock().millis();
    }

    /** Begins to answer the requests of other nodes. Must be called before the node's threads start. */
    public void serve(GroupTable groups) {
        table = groups;
        node.requests().serve(Resync.TOPIC, request -> {
            Unpacker in = new Unpacker(request);
            String name = in.string();
            return VoidRequests.answer(new GroupAccess(groups.require(name), node), find(name), in, this);
        });
    }

    private @Nullable GuardedGroup find(String name) {
        LocalGroup local = Objects.requireNonNull(table).all().get(name);
        ApplyGate gate = local == null ? null : local.state().gate();
        return local == null || gate == null ? null : new GuardedGroup(local, node, gate, promises, startedMillis);
    }

    @Override
    public Runnable open(String group, int id, ApplyGate gate) {
        for (PromiseFile.Note note : promises.atStart(id)) {
            if (note.promised()) {
                gate.promise(note.write());
            } else {
                gate.onNoted(note.write(), () -> promises.eraseFailure(id));
            }
            if (note.overdue()) {
                gate.vote(note.write());
            }
        }
        if (ReplayMarker.isNeeded() && node.ports().peerAdmission().hasStorage()) {
            gate.markWith(new ReplayMarker(files, id));
        }
        return () -> attend(group, gate);
    }

    /**
     * Starts or wakes the recovery after this node has promised or abandoned a write. {@code forced} is true
     * if an operator has told this node to void the write.
     */
    void onGivenUp(GuardedGroup group, EntryId write, boolean forced) {
        Task task = attend(group.name(), group.gate());
        if (forced) {
            task.forced = write.index();
        }
    }

    private Task attend(String group, ApplyGate gate) {
        Task task;
        boolean starts;
        synchronized (this) {
            starts = !tasks.containsKey(gate);
            task = tasks.computeIfAbsent(gate, _ -> new Task(group, gate));
        }
        if (starts) {
            task.repeater.start(task::run);
        } else {
            task.repeater.wake();
        }
        return task;
    }

    /** See {@link io.muster.Administration#voidWrite}. */
    public void voidWrite(String name, long index, Duration timeout) {
        Objects.requireNonNull(table).require(name);
        GuardedGroup group = find(name);
        if (group == null || index < 1) {
            throw VoidCommand.failure(
                    name,
                    index,
                    ServiceException.Reason.INVALID,
                    "name a write of a replicated bean or of a StateMachine, and call no witness");
        }
        new VoidCommand(group, index, timeout).run();
    }

    /** Runs the recoveries of one group from its stops, one after the other. */
    private final class Task {
        private final String name;
        private final ApplyGate gate;
        private final Repeater repeater;
        private @Nullable StopRecovery recovery;
        private volatile long forced;

        Task(String name, ApplyGate gate) {
            this.name = name;
            this.gate = gate;
            this.repeater = node.host().system().repeater("muster-void-" + name);
        }

        Optional<Duration> run() {
            if (node.hasEnded() || node.health().isStopping()) {
                return Optional.empty();
            }
            try {
                return step();
            } catch (RuntimeException | OutOfMemoryError e) {
                LOG.log(Level.WARNING, StopRecovery.CODE + " a step of the recovery of group " + name + " failed", e);
                return Optional.of(RETRY);
            }
        }

        private Optional<Duration> step() {
            StopRecovery current = recovery;
            if (current == null || !current.isCurrent()) {
                gate.unready(null);
                gate.overtaken(false);
                ApplyGate.Stop stop;
                Entry entry;
                synchronized (FailedWrites.this) {
                    stop = gate.stop();
                    entry = stop == null ? gate.stuck() : stop.entry();
                    if (entry == null) {
                        tasks.remove(gate);
                        return Optional.empty();
                    }
                }
                GuardedGroup group = find(name);
                if (group == null) {
                    // A group that was just created is not listed yet.
                    return Optional.of(RETRY);
                }
                current = stop == null
                        ? new RunningWrite(group, entry, repeater::wake)
                        : new StoppedWrite(group, stop, repeater::wake);
                recovery = current;
            }
            return Optional.of(current.step(forced));
        }
    }
}

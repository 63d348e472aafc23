package io.muster.node.voiding;

import io.muster.Host;
import io.muster.Requests;
import io.muster.ServiceException;
import io.muster.codec.Unpacker;
import io.muster.log.LogDevice;
import io.muster.node.env.EventHub;
import io.muster.node.env.NodeHealth;
import io.muster.node.env.NodeLogger;
import io.muster.node.groups.GroupTable;
import io.muster.node.groups.LocalGroup;
import io.muster.node.loop.NodeLoop;
import io.muster.node.peer.NodePorts;
import io.muster.node.state.ApplyGate;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.snapshot.SnapshotStore;
import io.muster.spi.Repeater;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects the gates of a node's groups to the file of promises and to the other members. It runs a task for a group
 * only while that group is stopped. Thread-safe.
 */
public final class FailedWrites implements ApplyGate.Recovery {

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final Duration RETRY = Duration.ofMillis(250);

    /**
     * The parts of the node that a recovery uses.
     *
     * @param halt halts the node
     */
    public record Node(
            NodePorts ports,
            NodeLoop loop,
            Requests requests,
            Host host,
            SnapshotStore snapshots,
            EventHub events,
            NodeHealth health,
            InstantSource clock,
            Consumer<Throwable> halt) {}

    private final Node node;
    private final LogDevice files;
    private final PromiseFile promises;
    private final long startedMillis;
    private final Map<ApplyGate, Task> tasks = new HashMap<>();
    private volatile @Nullable GroupTable table;

    /** Reads the promises in the data directory. */
    public FailedWrites(Node node, LogDevice files) {
        this.node = node;
        this.files = files;
        this.promises = new PromiseFile(files);
        this.startedMillis = node.clock.millis();
    }

    /** Begins to answer the requests of other nodes. Must be called before the node's threads start. */
    public void serve(GroupTable groups) {
        table = groups;
        node.requests.serve(VoidRequests.TOPIC, request -> {
            Unpacker in = new Unpacker(request);
            GuardedGroup group = find(in.string());
            return group == null
                    ? CompletableFuture.completedFuture(new Standing(Standing.Kind.BEHIND, 0).encode())
                    : VoidRequests.answer(group, in, this);
        });
    }

    private @Nullable GuardedGroup find(String name) {
        LocalGroup local = Objects.requireNonNull(table).all().get(name);
        ApplyGate gate = local == null ? null : local.state().gate();
        return local == null || gate == null ? null : new GuardedGroup(local, gate, node, promises);
    }

    long startedMillis() {
        return startedMillis;
    }

    @Override
    public Runnable open(String group, int id, ApplyGate gate) {
        for (PromiseFile.Note note : promises.atStart(id)) {
            if (note.promised()) {
                gate.promise(note.write());
            } else {
                gate.failedBefore(note.write());
            }
        }
        if (ReplayMarker.isNeeded() && node.ports.peerAdmission().hasStorage()) {
            gate.markWith(new ReplayMarker(files, id));
        }
        return () -> attend(group, gate);
    }

    /** Reacts to a promise of this node, which is {@code forced} if an operator has told it to void the write. */
    void onPromise(GuardedGroup group, EntryId write, boolean forced) {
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
            task = tasks.computeIfAbsent(gate, any -> new Task(group, gate));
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

    /** The recoveries of one group, one after the other. */
    private final class Task {
        private final String name;
        private final ApplyGate gate;
        private final Repeater repeater;
        private @Nullable StopRecovery recovery;
        private volatile long forced;

        Task(String name, ApplyGate gate) {
            this.name = name;
            this.gate = gate;
            this.repeater = node.host.system().repeater("muster-void-" + name);
        }

        Optional<Duration> run() {
            if (node.health.failure() != null || node.health.isStopping()) {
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
                current = new StopRecovery(group, entry, stop, repeater::wake);
                recovery = current;
            }
            return Optional.of(current.step(forced));
        }
    }
}

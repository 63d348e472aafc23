package io.muster.node.shutdown;

import io.muster.Host;
import io.muster.node.call.LoopRequest;
import io.muster.node.components.NodeComponents;
import io.muster.node.groups.LocalGroup;
import io.muster.node.state.Capture;
import io.muster.node.state.ReleasedState;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Saves the groups with releases while a stopping node waits for the application's work. A supervisor may kill the node
 * before that work ends, and changed code can take over only the writes that a snapshot covers.
 *
 * <p>Each group is saved at the beginning, and again whenever further writes have come to a pause.
 */
public final class EarlySnapshots {
    /** The time between steps. A node without running work closes sooner, and then saves its state only once. */
    private static final Duration STEP = Duration.ofMillis(250);

    private final NodeComponents parts;
    private final BooleanSupplier closing;
    private final AtomicBoolean started = new AtomicBoolean();

    // Confined to the repeater.
    private final Map<String, Capture> captures = new HashMap<>();
    private final Map<String, Long> lastCommands = new HashMap<>();

    /** Creates an instance that works until {@code closing} is true. */
    public EarlySnapshots(NodeComponents parts, BooleanSupplier closing) {
        this.parts = parts;
        this.closing = closing;
    }

    /** Begins to save. Further calls have no effect. */
    public void start(Host host) {
        if (!closing.getAsBoolean()
                && parts.groups().values().stream()
                        .anyMatch(group -> group.state().hasActiveRelease())
                && !started.getAndSet(true)) {
            host.system().repeater("muster-early-snapshots").start(this::step);
        }
    }

    private Optional<Duration> step() {
        if (closing.getAsBoolean() || parts.health().failure() != null) {
            captures.values().forEach(Capture::release);
            return Optional.empty();
        }
        parts.groups().forEach((name, group) -> {
            if (group.state() instanceof ReleasedState state
                    && state.hasActiveRelease()
                    && state.view().runsActiveRelease()) {
                saveIfDue(name, group, state.lastCommand());
            }
        });
        return Optional.of(STEP);
    }

    private void saveIfDue(String name, LocalGroup group, long lastCommand) {
        Long before = lastCommands.put(name, lastCommand);
        Capture earlier = captures.get(name);
        if (before == null || group.status().snapshot() >= lastCommand) {
            return;
        }
        if (earlier == null || (earlier.stored().state() == Future.State.SUCCESS && before == lastCommand)) {
            Capture capture = new Capture();
            capture.at(Capture.CURRENT);
            if (parts.loop().offer(new LoopRequest.Run(() -> group.driver().capture(capture)))) {
                captures.put(name, capture);
                var _ = capture.stored().whenComplete((_, _) -> capture.release());
            }
        }
    }
}

package io.muster.node.resync;

import io.muster.ServiceException;
import io.muster.ServiceException.Reason;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codes.NodeCodes;
import io.muster.node.call.LockedSection;
import io.muster.node.divergence.DivergenceDetector;
import io.muster.node.groups.GroupAccess;
import io.muster.node.groups.GroupTable;
import io.muster.node.groups.NodeAccess;
import io.muster.node.peer.MemberInfo;
import io.muster.node.telemetry.NodeLogger;
import io.muster.wire.NodeKey;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * Makes all replicas of a group take the state of one replica that an operator has chosen.
 *
 * <p>The other replicas first stop, so that they no longer dispute that state. Each is then repaired like a replica
 * that a majority has outvoted. A call that fails halfway can be repeated, because the chosen replica is never changed.
 */
public final class StateAdoption {
    private static final String TOPIC = "muster.adopt";
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration PROBE = Duration.ofSeconds(2);
    private static final int CATCH_UP_POLLS = 40;
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    /** The requests to a member. They are sent by name, and each answer is a number. */
    private enum Step {
        /** Answers with the build of the member's state, or 0 if that cannot be copied. */
        BUILD,
        /** Answers with the index of the newest snapshot. */
        SNAPSHOT,
        /** Answers with the commit index. */
        COMMIT,
        /** Answers with 1 on a standby. */
        STANDBY,
        /** Begins a repair from the member whose key is the argument, and answers with the applied index. */
        REPLACE,
        /**
         * Ends the member's dispute. The argument is the highest index that another replica has applied. Answers with 1
         * if the member can give its state now.
         */
        CHOOSE,
        /** Answers with 1 while the repair lasts. */
        WAITING
    }

    private final NodeAccess node;
    private final GroupTable table;

    /** Begins to answer the requests of other nodes. */
    public StateAdoption(NodeAccess node, GroupTable table) {
        this.node = node;
        this.table = table;
        node.requests().serve(TOPIC, this::answer);
    }

    /** See {@link io.muster.Administration#adoptState}. */
    public void adopt(String name, String source, Duration timeout) {
        LockedSection.forbid("an administration call");
        GroupAccess group = new GroupAccess(table.require(name), node);
        Round round = new Round(name, group.now() + timeout.toNanos());
        List<String> holders = group.holders(group.local().status().membership()).stream()
                .map(MemberInfo::id)
                .sorted()
                .toList();
        if (!holders.contains(source) || !group.local().handle().isLocal()) {
            throw round.failure(Reason.INVALID, "name one of its replicas " + holders + ", and call a member");
        }
        List<String> members = round.participants(holders, source);
        List<String> replicas = round.inspect(members, source);
        List<String> others = members.stream().filter(id -> !id.equals(source)).toList();
        LOG.log(Level.WARNING, "replacing the state of group " + name + " on " + others + " with that of " + source);
        round.changes = true;
        long applied = 0;
        for (String id : others) {
            long index = round.ask(id, Step.REPLACE, NodeKey.of(source));
            applied = replicas.contains(id) ? Math.max(applied, index) : applied;
        }
        // Waits only if the source can give its state now. On standby or at a failed write it gives it later, and its
        // status says what is needed.
        if (round.ask(source, Step.CHOOSE, applied) != 0) {
            others.forEach(round::awaitRepair);
        }
    }

    /** The requests of one call of {@code adopt}. */
    private final class Round {
        private final String group;
        private final long deadline;
        // The members that cannot catch up without a snapshot.
        private final Set<String> lagging = new TreeSet<>();
        private boolean changes;

        Round(String group, long deadline) {
            this.group = group;
            this.deadline = deadline;
        }

        /**
         * Checks that the members can take the source's state, and returns those that are neither on standby nor
         * lagging.
         */
        List<String> inspect(List<String> members, String source) {
            Set<Long> builds = new TreeSet<>();
            members.forEach(id -> builds.add(ask(id, Step.BUILD, 0)));
            if (builds.contains(0L)) {
                throw failure(Reason.UNAVAILABLE, "a replica has no state that can be copied. Nothing has changed");
            }
            if (builds.size() > 1 && !builds.contains(DivergenceDetector.ANY_BUILD)) {
                throw failure(
                        Reason.CONFLICT,
                        "its replicas run different builds, and would differ again. Finish or undo the rollout first");
            }
            List<String> replicas = members.stream()
                    .filter(id -> !lagging.contains(id) && ask(id, Step.STANDBY, 0) == 0)
                    .toList();
            if (!replicas.isEmpty() && !replicas.contains(source)) {
                throw failure(
                        Reason.CONFLICT,
                        "node " + source + " is on standby, and lacks the latest writes. Name one of " + replicas
                                + ", or first start the previous build on " + source + activeRelease());
            }

            return replicas;
        }

        private String activeRelease() {
            String release = new GroupAccess(table.require(group), node).activeRelease();
            return release == null ? "" : ", which is release " + release;
        }

        /**
         * Returns the members that take part. Throws if a member is absent, because it must first be started or
         * removed.
         *
         * <p>An absent member is tolerated if another one cannot catch up without a snapshot. The group may then have
         * no majority for the removal until a state is chosen.
         */
        List<String> participants(List<String> holders, String source) {
            long snapshot = ask(source, Step.SNAPSHOT, 0);
            Map<String, Long> commits = new TreeMap<>();
            ServiceException absent = null;
            for (String id : holders) {
                try {
                    commits.put(id, ask(id, Step.COMMIT, 0));
                } catch (ServiceException e) {
                    absent = e;
                }
            }
            commits.keySet().stream()
                    .filter(id -> commits.getOrDefault(id, 0L) < snapshot)
                    .forEach(lagging::add);
            if (absent != null && (!commits.containsKey(source) || lagging.isEmpty())) {
                throw absent;
            }
            // Waits for the source to catch up. Otherwise it would need a snapshot of a state that its own is to
            // replace.
            for (int polls = 0; ask(source, Step.COMMIT, 0) < Collections.max(commits.values()); polls++) {
                if (polls == CATCH_UP_POLLS) {
                    throw failure(
                            Reason.CONFLICT,
                            "the log of node " + source + " is behind. Name another, or try again later");
                }
                pause(source);
            }
            return List.copyOf(commits.keySet());
        }

        void awaitRepair(String id) {
            while (isRepairing(id)) {
                if (deadline - node.host().nanoTime() <= POLL.toNanos()) {
                    throw unfinished(id, "the time ran out; it goes on by itself");
                }
                pause(id);
            }
        }

        /** A failed request counts as still repairing, because a snapshot download can briefly fill the connection. */
        private boolean isRepairing(String id) {
            try {
                return ask(id, Step.WAITING, 0) != 0;
            } catch (ServiceException e) {
                if (Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                return true;
            }
        }

        private void pause(String id) {
            try {
                node.host().sleep(POLL);
            } catch (InterruptedException e) {
                throw interrupted(id);
            }
        }

        long ask(String id, Step step, long argument) {
            Packer out = new Packer();
            out.string(step.name());
            out.string(group);
            out.integer(argument);
            // One silent member must not use up the time for the others.
            long limit = step == Step.COMMIT ? PROBE.toNanos() : Long.MAX_VALUE;
            Duration left = Duration.ofNanos(Math.clamp(deadline - node.host().nanoTime(), 1, limit));
            try {
                return new Unpacker(node.host().await(node.requests().send(id, TOPIC, out.toByteArray(), left), left))
                        .integer();
            } catch (ExecutionException e) {
                throw unfinished(id, String.valueOf(e.getCause()));
            } catch (TimeoutException e) {
                throw unfinished(id, "the time ran out");
            } catch (InterruptedException e) {
                throw interrupted(id);
            }
        }

        private ServiceException interrupted(String id) {
            Thread.currentThread().interrupt();
            return unfinished(id, "the caller was interrupted");
        }

        private ServiceException unfinished(String id, String why) {
            // A halted node reaches no peer. The advice to remove that peer could cost the only right state.
            String halt = node.health().failure();
            if (halt != null) {
                return failure(
                        changes ? Reason.UNKNOWN : Reason.UNAVAILABLE,
                        "this node has halted (" + halt + "). Repeat the call after its restart");
            }
            return changes
                    ? failure(Reason.UNKNOWN, "node " + id + " has not finished (" + why + "). Repeat the call")
                    : failure(
                            Reason.UNAVAILABLE,
                            "node " + id + " cannot take part (" + why + "). Nothing has changed. Start, upgrade or"
                                    + " remove that node");
        }

        ServiceException failure(Reason reason, String why) {
            return new ServiceException(
                    NodeCodes.STATE_NOT_ADOPTED, reason, "cannot adopt a state in group '" + group + "': " + why);
        }
    }

    private CompletableFuture<byte[]> answer(byte[] request) {
        Unpacker in = new Unpacker(request);
        Step step = Step.valueOf(in.string());
        GroupAccess group = new GroupAccess(table.require(in.string()), node);
        long argument = in.integer();
        DivergenceDetector detector = group.state().detector();
        CompletableFuture<Long> answer = new CompletableFuture<>();
        if (detector == null) {
            answer.complete(0L);
        } else if (!dispatch(group, step, () -> answer.complete(run(group, detector, step, argument)))) {
            throw node.health().refusal(null);
        }
        return answer.thenApply(number -> {
            Packer out = new Packer();
            out.integer(number);
            return out.toByteArray();
        });
    }

    /**
     * Runs a step on the applier, unless a write occupies it. That write may never return, and only the source must
     * finish its writes. Returns false if the node is stopping.
     */
    private static boolean dispatch(GroupAccess group, Step step, Runnable task) {
        boolean done = switch (step) {
            // The applier may be busy for longer than the PROBE timeout.
            case COMMIT -> runNow(task);
            case BUILD, STANDBY, WAITING -> group.isRunningWrite() && runNow(task);
            case REPLACE -> group.preemptWrite(task);
            case SNAPSHOT, CHOOSE -> false;
        };
        return done || group.onApplier(task);
    }

    private static boolean runNow(Runnable task) {
        task.run();
        return true;
    }

    private static long run(GroupAccess group, DivergenceDetector detector, Step step, long argument) {
        return switch (step) {
            case BUILD -> detector.buildOfState();
            case SNAPSHOT -> group.snapshotIndex();
            case COMMIT -> group.local().status().commit();
            case STANDBY -> group.state().standing().isStandby() ? 1 : 0;
            case REPLACE -> {
                detector.repairFrom(List.of(argument), true);
                yield group.state().applied();
            }
            case CHOOSE -> {
                detector.onChosen(argument);
                group.resume(null, false);
                yield group.state().standing().isAvailable() ? 1 : 0;
            }
            case WAITING -> detector.repair() != null ? 1 : 0;
        };
    }
}

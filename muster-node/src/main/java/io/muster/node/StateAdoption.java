package io.muster.node;

import io.muster.Administration;
import io.muster.Host;
import io.muster.Requests;
import io.muster.ServiceException;
import io.muster.apply.Envelope;
import io.muster.codec.Packer;
import io.muster.codec.Unpacker;
import io.muster.node.call.LockedSection;
import io.muster.node.call.RemoteCall;
import io.muster.node.call.Request;
import io.muster.node.components.NodeComponents;
import io.muster.node.divergence.DivergenceDetector;
import io.muster.node.env.NodeLogger;
import io.muster.node.groups.LocalGroup;
import io.muster.node.loop.NodeLoop;
import io.muster.node.peer.MemberInfo;
import io.muster.node.state.ApplyTask;
import io.muster.node.state.Capture;
import io.muster.raft.Membership;
import io.muster.wire.Call;
import io.muster.wire.NodeKey;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Makes all replicas of a group install the state of one that an operator has chosen.
 *
 * <p>The calling node takes all replicas through each {@link Step} before it begins the next. A call that fails halfway
 * can be repeated, because the chosen replica is never changed and automatic repair stays suspended.
 */
final class StateAdoption {
    private static final String CODE = "MUSTER-0623";
    private static final String TOPIC = "muster.adopt";
    private static final long POLL_NANOS = Duration.ofMillis(50).toNanos();
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    /** What a replica is asked to do. The names are sent, and each answer is a number, which is 0 for a failure. */
    private enum Step {
        /** Answers with the replica's build. */
        CHECK,
        SUSPEND,
        /** Installs the state of the member whose key is the argument. */
        INSTALL,
        /** Withdraws the reports of differences, and answers with the applied index. */
        FINISH,
        /** Appends an entry if this node leads. */
        APPEND,
        /** Takes a snapshot once the index in the argument is applied. */
        SAVE
    }

    private final NodeComponents parts;
    private final NodeLoop loop;
    private final Requests requests;
    private final Host host;

    StateAdoption(NodeComponents parts, NodeLoop loop, Requests requests, Host host) {
        this.parts = parts;
        this.loop = loop;
        this.requests = requests;
        this.host = host;
    }

    /** Begins to answer the requests of other nodes. */
    StateAdoption serve() {
        requests.serve(TOPIC, this::answer);
        return this;
    }

    /** See {@link Administration#adoptState}. */
    void adopt(String name, String source, Duration timeout) {
        LockedSection.forbid("an administration call");
        LocalGroup group = parts.table().require(name);
        Round round = new Round(name, host.nanoTime() + timeout.toNanos());
        List<String> replicas = group.status().membership().members().stream()
                .map(MemberInfo::of)
                .filter(member -> !member.witness())
                .map(MemberInfo::id)
                .sorted()
                .toList();
        if (!replicas.contains(source) || !group.handle().isLocal()) {
            throw round.failure(
                    ServiceException.Reason.INVALID, "name one of its replicas " + replicas + ", and call a member");
        }
        Map<String, Long> builds = round.ask(replicas, Step.CHECK, 0);
        if (Set.copyOf(builds.values()).size() > 1) {
            throw round.failure(
                    ServiceException.Reason.CONFLICT,
                    "its replicas run different builds, and would differ again. Finish or undo the rollout first");
        }
        List<String> others = replicas.stream().filter(id -> !id.equals(source)).toList();
        LOG.log(Level.WARNING, "replacing the state of group " + name + " on " + others + " with that of " + source);
        round.ask(replicas, Step.SUSPEND, 0);
        round.ask(others, Step.INSTALL, NodeKey.of(source));
        long applied = Collections.max(round.ask(replicas, Step.FINISH, 0).values());
        // A replica may have a snapshot of its old state at that index, which only a later one replaces.
        while (group.state().applied() <= applied) {
            if (round.left() <= 0 || Thread.currentThread().isInterrupted()) {
                throw round.failure(
                        ServiceException.Reason.UNKNOWN,
                        "it takes no writes, so the state is not saved. Repeat the call");
            }
            // Any member may lead, even a witness.
            Membership.Member leader =
                    group.status().membership().member(group.status().leader());
            if (leader != null) {
                round.ask(List.of(MemberInfo.of(leader).id()), Step.APPEND, 0);
            }
            parts.environment().park(this, POLL_NANOS);
        }
        round.ask(replicas, Step.SAVE, applied + 1);
    }

    /**
     * Opens a session that expires at once, which is an entry that changes no state of the application. Only the leader
     * accepts the proposal.
     */
    private void appendEntry(LocalGroup group) {
        long session = parts.environment().random().nextLong(1, Long.MAX_VALUE);
        Call.Propose entry = RemoteCall.unanswered(
                group.driver().id(), Envelope.open(session, 1, group.status().commit()));
        long self = NodeKey.of(parts.config().node().id());
        loop.requests().offer(new Request.Run(() -> {
            if (group.status().leader() == self) {
                group.driver().received(self, entry);
            }
        }));
    }

    /** The requests of one call. */
    private final class Round {
        private final String group;
        private final long deadline;

        Round(String group, long deadline) {
            this.group = group;
            this.deadline = deadline;
        }

        long left() {
            return deadline - host.nanoTime();
        }

        /** Takes the nodes through a step, one after the other, because a replica sends its state to one at a time. */
        Map<String, Long> ask(List<String> nodes, Step step, long argument) {
            Packer out = new Packer();
            out.string(step.name());
            out.string(group);
            out.integer(argument);
            byte[] request = out.toByteArray();
            Map<String, Long> answers = new TreeMap<>();
            for (String id : nodes) {
                answers.put(id, ask(id, step, request));
            }
            return answers;
        }

        private long ask(String id, Step step, byte[] request) {
            Duration left = Duration.ofNanos(Math.max(1, left()));
            String why;
            try {
                CompletableFuture<byte[]> pending =
                        id.equals(parts.config().node().id())
                                ? answer(request)
                                : requests.send(id, TOPIC, request, left);
                long answer = new Unpacker(pending.get(left.toNanos(), TimeUnit.NANOSECONDS)).integer();
                if (answer != 0) {
                    return answer;
                }
                why = step == Step.CHECK ? "it has no state that can be copied now" : "its log tells why";
            } catch (ExecutionException e) {
                why = String.valueOf(e.getCause());
            } catch (TimeoutException e) {
                why = "the time ran out";
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                why = "the caller was interrupted";
            }
            throw step == Step.CHECK
                    ? failure(
                            ServiceException.Reason.UNAVAILABLE,
                            "node " + id + " cannot take part (" + why + "). Nothing has changed. Start, upgrade or"
                                    + " remove that node")
                    : failure(
                            ServiceException.Reason.UNKNOWN,
                            "node " + id + " has not finished (" + why + "). Repeat the call");
        }

        ServiceException failure(ServiceException.Reason reason, String why) {
            return new ServiceException(CODE, reason, "cannot adopt a state in group '" + group + "': " + why);
        }
    }

    private CompletableFuture<byte[]> answer(byte[] request) {
        Unpacker in = new Unpacker(request);
        Step step = Step.valueOf(in.string());
        LocalGroup group = parts.table().require(in.string());
        long argument = in.integer();
        CompletableFuture<Long> answer =
                switch (step) {
                    case APPEND -> {
                        appendEntry(group);
                        yield CompletableFuture.completedFuture(1L);
                    }
                    case SAVE ->
                        host.system()
                                .withCallbacks(() -> group.handle().whenApplied(argument, Duration.ofMinutes(1)))
                                .thenCompose(applied -> snapshot(group));
                    case CHECK, SUSPEND, INSTALL, FINISH -> onApplier(group, step, argument);
                };
        return answer.thenApply(number -> {
            Packer out = new Packer();
            out.integer(number);
            return out.toByteArray();
        });
    }

    private CompletableFuture<Long> onApplier(LocalGroup group, Step step, long argument) {
        CompletableFuture<Long> answer = new CompletableFuture<>();
        DivergenceDetector detector = group.state().detector();
        int id = group.driver().id();
        boolean queued = detector != null
                && loop.applier(id).offer(new ApplyTask.Run(id, group.state(), progress -> {
                    if (detector.buildOfState() == 0 || step == Step.CHECK) {
                        answer.complete(detector.buildOfState());
                    } else if (step == Step.SUSPEND) {
                        detector.suspendRepair();
                        answer.complete(1L);
                    } else if (step == Step.INSTALL) {
                        var unused = detector.adopt(argument).thenAccept(done -> answer.complete(done ? 1L : 0L));
                    } else {
                        detector.onAdopted();
                        answer.complete(group.state().applied());
                    }
                }));
        return queued ? answer : CompletableFuture.completedFuture(0L);
    }

    private CompletableFuture<Long> snapshot(LocalGroup group) {
        Capture capture = new Capture();
        capture.at(Capture.CURRENT);
        if (!loop.requests().offer(new Request.Run(() -> group.driver().capture(capture)))) {
            capture.miss();
        }
        return capture.stored()
                .whenComplete((stored, failure) -> capture.release())
                .thenApply(stored -> stored ? 1L : 0L);
    }
}

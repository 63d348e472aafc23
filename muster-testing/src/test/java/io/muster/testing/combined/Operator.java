package io.muster.testing.combined;

import io.muster.Administration;
import io.muster.Administration.ReleaseStatus;
import io.muster.ClusterStatus;
import io.muster.Member;
import io.muster.testing.combined.Moments.Moment;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Does what the status of a node asks for, once the injected faults have ended. It is also the oracle of the rule that
 * a group asks only if it cannot know the answer.
 */
final class Operator {
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** How long a status may ask for something that the group should do by itself. */
    private static final long NEEDLESS_LIMIT = 15_000;

    private static final long MEMORY = 6_000;
    private static final int FAILURES_MAX = 3;
    private static final int ACTIONS_MAX = 20;
    private static final Pattern UNCERTAIN = Pattern.compile("(n\\d) may have applied it");
    private static final Pattern START_ON = Pattern.compile("first start the previous build on (n\\d)");
    private static final Pattern BEHIND = Pattern.compile("the log of node (n\\d) is behind");
    private static final Pattern INDEX = Pattern.compile("muster void --group \\S+ --index (\\d+)");

    /** What a status can ask for, in the order in which the operator attends to it. */
    private enum Remedy {
        VOID("muster void --group"),
        REMOVE_CAUSE("with the cause removed"),
        ADOPT("muster adopt"),
        PREVIOUS_BUILD("Start the previous build on one node"),
        MISSING_MEMBERS("Start the missing members", "reaches no node of the active release"),
        CORRECTED_BUILD("cannot take the state");

        @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
        private final List<String> phrases;

        Remedy(String... phrases) {
            this.phrases = List.of(phrases);
        }
    }

    private record Request(Remedy remedy, String node, String text) {}

    private final CombinedRun run;
    private final Cluster cluster;
    private final Dice dice;
    private final ControlCheck control;
    // The members that were restarted in this round with the cause of a failure removed.
    private final Set<String> restarted = new HashSet<>();
    // The members whose state could not be chosen in this round, because their log is behind.
    private final Set<String> behind = new HashSet<>();
    // The drift of the state that each node has last served as a replica.
    private final Map<String, Integer> lastServed = new HashMap<>();
    private BooleanSupplier busy = () -> false;
    private Remedy asked;
    private long askedAt;
    private long seenAt;
    private long actedAt;
    private int actions;
    private int failures;
    // The member whose state the operator has chosen in this round.
    private String chosen;

    Operator(CombinedRun run, Dice dice) {
        this.run = run;
        this.cluster = run.cluster;
        this.dice = dice;
        this.control = new ControlCheck(run, dice.split());
    }

    void beginRound() {
        actions = 0;
        failures = 0;
        chosen = null;
        restarted.clear();
        behind.clear();
        lastServed.clear();
        control.beginRound();
    }

    /** Returns how often the operator has acted in this round. */
    int actions() {
        return actions;
    }

    long actedAt() {
        return actedAt;
    }

    boolean isBusy() {
        return busy.getAsBoolean() || control.isBusy();
    }

    void check() {
        control.check();
        unpinIfDone();
        cluster.replicas().stream()
                .filter(cluster::isReady)
                .forEach(id -> lastServed.put(id, cluster.ledger(id).position().drift()));
        Request request = lastingRequest();
        boolean calm = run.plan.isIdle() && !cluster.isAnyStopping() && !run.rollout.isRestarting();
        Remedy remedy = request == null ? null : request.remedy;
        if (remedy == Remedy.ADOPT) {
            run.coverage.observe(Mechanism.ADOPT);
        }
        if (remedy != null) {
            seenAt = run.agenda.now();
        }
        // A request disappears for a while each time that the probe restarts its node.
        boolean changed = remedy == null ? run.agenda.now() - seenAt > MEMORY : remedy != asked;
        if (changed || !calm || isBusy()) {
            asked = remedy;
            askedAt = run.agenda.now();
        }
        long waited = run.agenda.now() - Math.max(askedAt, cluster.disturbedAt());
        if (request == null || waited < run.setup.patience) {
            return;
        }
        if (!isNeedless(request)) {
            attend(request);
        } else if (waited > NEEDLESS_LIMIT) {
            run.timeline.fail("a needless request for " + remedy, request.node + " says " + request.text);
        }
    }

    /** A lesser request must not restart the wait each time that the probe restarts the node which asks for more. */
    private Request lastingRequest() {
        Request request = request();
        boolean displaces = request != null && asked != null && request.remedy.compareTo(asked) > 0;
        return displaces && run.agenda.now() - seenAt <= MEMORY ? null : request;
    }

    private Request request() {
        for (Remedy remedy : Remedy.values()) {
            for (Map.Entry<String, String> advice : run.monitor.advice().entrySet()) {
                String text = advice.getValue();
                if (remedy.phrases.stream().anyMatch(text::contains) && applies(remedy, text)) {
                    return new Request(remedy, advice.getKey(), text);
                }
            }
        }
        return null;
    }

    private boolean applies(Remedy remedy, String text) {
        return switch (remedy) {
            case MISSING_MEMBERS -> cluster.absent() != null && !run.plan.isLostForGood();
            case PREVIOUS_BUILD -> !hasStartedActiveBuild();
            case VOID -> !text.contains("It is voided unless");
            case CORRECTED_BUILD -> run.rollout.isHeldByBrokenMajority();
            case REMOVE_CAUSE, ADOPT -> true;
        };
    }

    /** A member that was restarted for another remedy may have learned of a later release since. */
    private boolean hasStartedActiveBuild() {
        String pinned = run.rollout.pinned();
        return pinned != null
                && (!cluster.isUp(pinned) || cluster.ledger(pinned).build() == activeBuild(pinned));
    }

    private boolean isNeedless(Request request) {
        return switch (request.remedy) {
            case VOID ->
                run.plan.isOnlyRiskyWriteUndisturbed()
                        && run.writeFaults.returnedAt(index(request)).isEmpty();
            case ADOPT -> !run.plan.hasDrifted() || (chosen == null && isStateKnown(request.node));
            case PREVIOUS_BUILD -> run.plan.isOrderly();
            case REMOVE_CAUSE, MISSING_MEMBERS, CORRECTED_BUILD -> false;
        };
    }

    /**
     * Returns whether most replicas, and at least two, serve one state. One that lags or has stopped has no vote. A
     * standby that last served another state votes against, or a rollout would let a minority win.
     */
    private boolean isStateKnown(String asking) {
        List<String> replicas = cluster.replicas();
        List<Integer> states = replicas.stream()
                .filter(cluster::isReady)
                .map(id -> cluster.ledger(id).position().drift())
                .toList();
        int agreeing = states.stream()
                .mapToInt(state -> Collections.frequency(states, state))
                .max()
                .orElse(0);
        long dissenting = lastServed.entrySet().stream()
                .filter(each -> cluster.isUp(each.getKey()) && !replicas.contains(each.getKey()))
                .filter(each -> Collections.frequency(states, each.getValue()) < agreeing)
                .count();
        List<Member> members = cluster.status(asking).members();
        return members.stream().allMatch(member -> member.voter() && cluster.isUp(member.id()))
                && agreeing >= 2
                && agreeing > (replicas.size() + dissenting) / 2;
    }

    private static long index(Request request) {
        Matcher found = INDEX.matcher(request.text);
        if (!found.find()) {
            throw new IllegalStateException("the status names no index: " + request.text);
        }
        return Long.parseLong(found.group(1));
    }

    private void attend(Request request) {
        if (request.remedy == Remedy.VOID && control.begin()) {
            return;
        }
        run.timeline.note("op", request.node + " asks for " + request.remedy + ": " + request.text);
        actedAt = run.agenda.now();
        askedAt = actedAt;
        if (++actions > ACTIONS_MAX) {
            run.timeline.fail("the remedies do not help", request.node + " says " + request.text);
        } else if (cluster.absent() != null && !run.plan.isLostForGood()) {
            run.coverage.count("operator: missing members");
            cluster.endAbsence();
        } else if (request.remedy == Remedy.PREVIOUS_BUILD || asksForBuildOnChosen(request)) {
            startPreviousBuild(request);
        } else if (request.remedy == Remedy.ADOPT) {
            adopt(request);
        } else if (request.remedy == Remedy.CORRECTED_BUILD) {
            run.rollout.begin(run.rollout.target(), false);
        } else if (request.remedy == Remedy.VOID) {
            endWait(request);
        } else {
            removeCause(request.node);
        }
    }

    private boolean asksForBuildOnChosen(Request request) {
        return request.remedy == Remedy.ADOPT
                && request.text.contains("start the previous build there")
                && chosen != null
                && cluster.isUp(chosen)
                && cluster.isStandby(chosen)
                && !hasStartedActiveBuild();
    }

    /** Voids a write. If a caller has its result, the remedy that loses nothing must suffice. */
    private void endWait(Request request) {
        long index = index(request);
        OptionalLong returned = run.writeFaults.returnedAt(index);
        Optional<String> untried = UNCERTAIN
                .matcher(request.text)
                .results()
                .map(found -> found.group(1))
                .filter(id -> !restarted.contains(id))
                .findFirst();
        if (returned.isPresent() && untried.isPresent()) {
            removeCause(untried.get());
            return;
        }
        if (returned.isPresent() && run.history.isAcknowledged(returned.getAsLong())) {
            cluster.holders().stream()
                    .filter(id -> !restarted.contains(id))
                    .findFirst()
                    .ifPresentOrElse(
                            this::removeCause,
                            () -> run.timeline.fail("an acknowledged write can only be dropped", request.text));
            return;
        }
        run.coverage.count("operator: void");
        command(request, "void " + index, admin -> admin.voidWrite(Cluster.GROUP, index, TIMEOUT));
    }

    private void removeCause(String id) {
        run.coverage.count("operator: cause removed");
        run.writeFaults.removeCauseOfReturnedWrites();
        restarted.add(id);
        run.rollout.pin(id, run.setup.releases ? activeBuild(id) : Build.A);
    }

    /** Returns the build of the active release, as a node knows it, or else as the last leader did. */
    private Build activeBuild(String id) {
        ReleaseStatus release = cluster.isUp(id) ? cluster.release(id) : null;
        Build known = release == null ? null : run.monitor.buildOf(release.active());
        return known == null ? run.monitor.activeBuild() : known;
    }

    private void adopt(Request request) {
        List<String> withLog =
                preferably(foremost(cluster.holders(), ClusterStatus::commitIndex), id -> !behind.contains(id));
        List<String> replicas = preferably(withLog, id -> !cluster.isStandby(id));
        List<String> applying = preferably(
                replicas, id -> !String.valueOf(cluster.status(id).reason()).startsWith("MUSTER-0403"));
        List<String> current = foremost(applying, ClusterStatus::appliedIndex);
        String source = preferably(current, id -> run.drifts.isRight(cluster.ledger(id)))
                .getFirst();
        chosen = source;
        run.coverage.count("operator: adopt");
        run.drifts.onChosen(cluster.ledger(source), cluster.isStandby(source));
        command(request, "adopt from " + source, admin -> admin.adoptState(Cluster.GROUP, source, TIMEOUT));
        run.moments.reach(Moment.ADOPT, source);
    }

    private static List<String> preferably(List<String> members, Predicate<String> test) {
        List<String> matching = members.stream().filter(test).toList();
        return matching.isEmpty() ? members : matching;
    }

    /** Returns the members that are at most a few entries behind the best. The others may need a state themselves. */
    private List<String> foremost(List<String> members, ToLongFunction<ClusterStatus> index) {
        long best = members.stream().map(cluster::status).mapToLong(index).max().orElseThrow();
        return members.stream()
                .filter(id -> index.applyAsLong(cluster.status(id)) >= best - 3)
                .toList();
    }

    private void startPreviousBuild(Request request) {
        List<String> founders = cluster.holders().stream()
                .filter(id -> !run.setup.isTemporary(id))
                .toList();
        run.coverage.count("operator: previous build");
        String id = chosen != null && cluster.isUp(chosen) ? chosen : dice.any(founders);
        run.rollout.pin(id, activeBuild(request.node));
    }

    private void unpinIfDone() {
        String pinned = run.rollout.pinned();
        if (pinned != null
                && !run.rollout.isRestarting()
                && cluster.isReady(pinned)
                && run.monitor.advice().values().stream()
                        .noneMatch(text -> text.contains(Remedy.PREVIOUS_BUILD.phrases.getFirst()))) {
            run.rollout.unpin();
        }
    }

    private boolean hasHalted(String id) {
        return cluster.isUp(id) && cluster.status(id).failure() != null;
    }

    private void command(Request request, String name, Consumer<Administration> command) {
        String id = run.setup.isHolder(request.node) ? request.node : dice.any(cluster.holders());
        long began = run.agenda.now();
        busy = cluster.command(id, name, command, failure -> {
            String message = failure == null ? "" : failure.getMessage();
            BEHIND.matcher(message).results().forEach(found -> behind.add(found.group(1)));
            Matcher advised = START_ON.matcher(message);
            if (advised.find()) {
                String standby = advised.group(1);
                run.plan.later(0, () -> run.rollout.pin(standby, activeBuild(standby)));
            } else if (failure != null && hasHalted(id) && failure.getMessage().contains("after its restart")) {
                // The liveness probe restarts a halted node, and the number of actions stays bounded.
                run.coverage.count("operator: commands on a halted node");
            } else if (message.contains("it goes on by itself")) {
                // A replica whose write ignores interrupts takes the state at its restart. The round must still
                // recover.
                run.coverage.count("operator: commands that end later");
            } else if (failure != null && cluster.disturbedAt() < began && ++failures == FAILURES_MAX) {
                run.timeline.fail("the command for " + request.remedy + " fails", failure.getMessage());
            }
        });
    }
}

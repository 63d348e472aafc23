package io.muster.testing.combined;

import io.muster.Administration.ReleaseStatus;
import io.muster.ClusterStatus;
import io.muster.release.ReleaseLedger;
import io.muster.testing.combined.Moments.Moment;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads the status and the log of each node, for the timeline, the coverage, the oracles and the operator. */
final class Monitor {
    static final String DIFFERENCE = "MUSTER-0608";
    static final String REPORTS = "reported differences";

    private static final Pattern ROUTINE = Pattern.compile("\\w+ (Member|Node|Quorum|Leadership|SnapshotTaken"
            + "|ApplyHalted|Diverged|opened the log"
            + "|.*\\((Member|Node|Quorum|Leadership)\\w+, term=)");

    private final CombinedRun run;
    private final Cluster cluster;
    private final Map<String, String> advice = new LinkedHashMap<>();
    private final Map<String, String> shownReadiness = new HashMap<>();

    private final Set<Build> activated = EnumSet.of(Build.A);
    private Build active = Build.A;

    Monitor(CombinedRun run) {
        this.run = run;
        this.cluster = run.cluster;
    }

    void onTrace(String who, Object event) {
        if (!(event instanceof String line)
                || !(line.startsWith("INFO") || line.startsWith("WARNING") || line.startsWith("SEVERE"))) {
            return;
        }
        boolean ofOtherLeader = line.contains("(LeaderElected,") && !line.contains("node=" + who);
        if (!ofOtherLeader && !ROUTINE.matcher(line).lookingAt()) {
            run.timeline.note(who, line.substring(line.indexOf(' ') + 1));
        }
        if (line.contains("pauses its writes")) {
            run.coverage.observe(Mechanism.SWITCH);
            run.moments.reach(Moment.SEAL, who);
        } else if (line.contains("copies its large maps")) {
            run.coverage.observe(Mechanism.PREPARATION);
            run.moments.reach(Moment.PREPARE, who);
        } else if (line.contains("writes with the new code, which")) {
            run.coverage.count("replays by another build");
            run.moments.reach(Moment.REPLAY, who);
        } else if (line.contains("fetched a snap")) {
            run.moments.reach(Moment.FETCH, who);
        } else if (line.contains("has diverged from")) {
            run.coverage.count(REPORTS);
        } else if (line.contains("until it has reinstalled the state of the majority")) {
            run.drifts.onOutvoted(line);
        } else if (line.contains("MUSTER-0658")) {
            run.coverage.observe(Mechanism.DELAYED_STOP);
        }
    }

    /** Returns the reason and the warning of each running node that had any at the last check. */
    Map<String, String> advice() {
        return advice;
    }

    /** Returns the build that has a release name, or null if no node has shown it yet. */
    Build buildOf(String release) {
        return Arrays.stream(Build.values())
                .filter(build -> ReleaseLedger.name(build.number()).equals(release))
                .findAny()
                .orElse(null);
    }

    /** Returns the build that a leader last reported as active. */
    Build activeBuild() {
        return active;
    }

    void check() {
        advice.clear();
        for (String id : run.setup.all()) {
            ClusterStatus status = cluster.isUp(id) ? cluster.status(id) : null;
            if (status != null) {
                read(id, status);
            }
            run.availability.check(id, status != null && status.ready());
        }
        if (cluster.isPartitioned()) {
            run.coverage.observe(Mechanism.PARTITION);
        }
    }

    private void read(String id, ClusterStatus status) {
        String readiness = Objects.requireNonNullElse(status.reason(), "ready");
        // The numbers in a reason change all the time.
        String gist = readiness.substring(0, Math.min(readiness.length(), 24))
                + (readiness.contains("muster ") ? " with a command" : "");
        if (!gist.equals(shownReadiness.put(id, gist))) {
            run.timeline.note(id, "status: " + readiness);
        }
        if (status.reason() != null || status.warning() != null) {
            advice.put(id, readiness + " | " + status.warning());
            if (advice.get(id).contains(DIFFERENCE)) {
                run.drifts.onReported(cluster.ledger(id), advice.get(id));
                run.coverage.observe(Mechanism.DRIFT);
            }
        }
        if (run.setup.isWitness(id)) {
            run.coverage.observe(Mechanism.WITNESS);
        } else if (run.setup.isTemporary(id)) {
            run.coverage.observe(Mechanism.TEMPORARY_MEMBER);
        }
        if (run.setup.releases && run.setup.isHolder(id)) {
            read(id, cluster.release(id));
        }
    }

    private void read(String id, ReleaseStatus release) {
        cluster.recordStandby(id, release);
        if (release == null || release.active() == null) {
            return;
        }

        Build next = buildOf(release.next());
        if (next != null) {
            run.coverage.observe(activated.contains(next) ? Mechanism.ROLLBACK : Mechanism.SWITCH);
        }
        Build now = buildOf(release.active());
        if (now != null && now != active && cluster.node(id).isLeader(Cluster.GROUP)) {
            active = now;
            run.coverage.observe(activated.add(now) ? Mechanism.SWITCH : Mechanism.ROLLBACK);
            run.coverage.count("switches");
        }
    }
}

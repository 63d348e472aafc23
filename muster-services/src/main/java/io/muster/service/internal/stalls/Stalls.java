package io.muster.service.internal.stalls;

import io.muster.Host;
import io.muster.MusterNode;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Names;
import io.muster.service.internal.Waits;
import io.muster.service.internal.budgets.BudgetForecast;
import io.muster.service.internal.builds.WaitingWork;
import io.muster.service.internal.problems.Findings;
import io.muster.service.internal.problems.Problem;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.internal.problems.ProblemSource;
import io.muster.status.Redaction;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The relays of one node that have work and make no progress. It reports them in the log, in health data and in a
 * metric. This class is thread-safe.
 */
public final class Stalls implements ProblemSource {
    /** An election or a backup holds a relay up for less than this. */
    private static final Duration TOLERATED = Duration.ofSeconds(15);

    private static final Duration LOG_EVERY = Duration.ofMinutes(5);
    private static final int REASON_MAX = 300;

    private final Map<String, Stall> stalls = new TreeMap<>();
    private final WaitingWork waiting = new WaitingWork();
    private final BudgetForecast budgets = new BudgetForecast();
    private volatile @Nullable Host host;
    private volatile String nodeId = "";

    private record Stall(String reason, boolean reported, long nextLog) {}

    /** Sets the node's clock, and registers the metric. */
    public void start(MusterNode node) {
        host = node.host();
        nodeId = node.id();
        node.telemetry().gauge("muster_relays_stalled", () -> stalledRelays().size());
        waiting.start(node);
        if (!node.config().client()) {
            budgets.start(node);
        }
    }

    /** Stops the background work of the parts. */
    public void stop() {
        waiting.stop();
        budgets.stop();
    }

    /** Returns the forecast of the budgets whose exhaustion would stop new work. */
    public BudgetForecast budgets() {
        return budgets;
    }

    /** Returns the work that makes no progress because this node's build cannot run it. */
    public WaitingWork waiting() {
        return waiting;
    }

    /**
     * Records that a relay's attempt has failed. It is reported once it has failed for some time without a {@link
     * #clear}.
     *
     * @param relay the relay, as a phrase such as "the relay from a to b"
     */
    public synchronized void failed(String relay, String reason) {
        Host clock = Objects.requireNonNull(host, "the node has not started");
        String shown = Names.shown(reason, REASON_MAX);
        Stall known = stalls.get(relay);
        if (known == null) {
            stalls.put(relay, new Stall(shown, false, Waits.deadline(clock, TOLERATED)));
        } else if (Waits.left(clock, known.nextLog()).isPositive()) {
            stalls.put(relay, new Stall(shown, known.reported(), known.nextLog()));
        } else {
            stalls.put(relay, new Stall(shown, true, Waits.deadline(clock, LOG_EVERY)));
            Driver.LOG.log(Level.WARNING, describe(relay, shown));
        }
    }

    /** Records that a relay has made progress, has no work, or no longer runs on this node. */
    public synchronized void clear(String relay) {
        stalls.remove(relay);
    }

    /** Returns a message for each relay that is stalled now, and for the work that waits for other code. */
    public List<String> reported() {
        List<String> all = new ArrayList<>(stalledRelays());
        all.addAll(waiting.reported());
        return List.copyOf(all);
    }

    @Override
    public void findProblems(Findings findings) {
        findings.addOwn("relays", this::stalledProblems);
        findings.addOwn("budgets", () -> budgets.exhausting().stream()
                .map(each -> ProblemKind.BUDGET_FILLING.onNode(nodeId, each.budget(), each.message()))
                .toList());
        findings.addOwn("waiting work", () -> waiting.namesByCause().entrySet().stream()
                .map(cause -> ProblemKind.STRANDED_WORK.inCluster(
                        "",
                        "MUSTER-0970 waiting for " + Redaction.withoutValues(cause.getKey()),
                        cause.getValue().size(),
                        cause.getValue().getFirst()))
                .toList());
    }

    private synchronized List<Problem> stalledProblems() {
        return stalls.entrySet().stream()
                .filter(stall -> stall.getValue().reported())
                .map(stall -> ProblemKind.RELAY_STALLED.inCluster(
                        stall.getKey(),
                        "MUSTER-0868 it makes no progress, and keeps its messages",
                        1,
                        stall.getValue().reason()))
                .toList();
    }

    private synchronized List<String> stalledRelays() {
        return stalls.entrySet().stream()
                .filter(stall -> stall.getValue().reported())
                .map(stall -> describe(stall.getKey(), stall.getValue().reason()))
                .toList();
    }

    private static String describe(String relay, String reason) {
        return "MUSTER-0868 " + relay + " makes no progress, and keeps its messages: " + reason;
    }
}

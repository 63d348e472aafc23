package io.muster.service.internal.stalls;

import io.muster.Host;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Names;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.Waits;
import io.muster.service.internal.budgets.BudgetForecast;
import io.muster.service.internal.builds.WaitingWork;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.service.internal.problems.Findings;
import io.muster.service.internal.problems.Problem;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.internal.problems.ProblemSource;
import io.muster.status.Redaction;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the stuck work of one node. Each kind of work reports how long it has been due while nothing of its kind has
 * succeeded. This class turns a long delay into a problem, a metric and a log line. It is thread-safe.
 */
public final class Stalls implements ProblemSource {
    /** How long work may be refused before it counts as stuck. An election or a backup delays work for less. */
    private static final Duration REFUSAL_LIMIT = Duration.ofSeconds(15);

    private static final Duration LOG_EVERY = Duration.ofMinutes(5);
    private static final int REASON_MAX = 300;
    private static final int LOGGED_MAX = 100;
    private static final String RELAY_CAUSE =
            ServiceCodes.RELAY_STALLED + " it makes no progress, and keeps its messages";
    private static final Comparator<Stall> OLDEST_FIRST = Comparator.comparing(Stall::age, Comparator.reverseOrder())
            .thenComparing(Stall::subject)
            .thenComparing(Stall::example);

    private final RecentWarnings warnings = new RecentWarnings();
    private final Set<DueWork> due = ConcurrentHashMap.newKeySet();
    private final Map<String, DueWork> relays = new ConcurrentHashMap<>();
    private final List<Supplier<List<Stall>>> sources = new CopyOnWriteArrayList<>();
    private final Outcomes outcomes = new Outcomes();
    private final WaitingWork waiting = new WaitingWork();
    private final BudgetForecast budgets = new BudgetForecast();
    private final HeapGate gate = new HeapGate();
    private volatile @Nullable Started started;
    private volatile List<Stall> ofSources = List.of();

    // When to log each stuck subject again. Only the driver uses it.
    private Map<String, Long> nextLogs = Map.of();

    private record Started(MusterNode node, Driver driver, Duration limit) {}

    /** Registers the metrics, and starts to poll the sources that {@code watch} adds. */
    public void start(MusterNode node) {
        Driver driver = new Driver(node.host(), "muster-stalls");
        started = new Started(node, driver, node.config().get(ServiceKeys.PROBLEMS_STUCK_AFTER));
        node.telemetry().gauge("muster_relays_stalled", () -> stalledRelays().size());
        waiting.start(node);
        if (!node.config().client()) {
            for (WorkKind kind : WorkKind.values()) {
                node.telemetry()
                        .gauge(
                                "muster_work_stalled_seconds{work=\"" + kind.label() + "\"}",
                                () -> all().filter(stall -> stall.kind() == kind)
                                        .mapToLong(stall -> stall.age().toSeconds())
                                        .max()
                                        .orElse(0));
            }
            budgets.start(node);
            driver.start(this::step);
        }
    }

    /** Stops the polling, the tracking of waiting work and the budget forecast. */
    public void stop() {
        started().driver.stop();
        waiting.stop();
        budgets.stop();
    }

    private Started started() {
        return Objects.requireNonNull(started, "the node has not started");
    }

    /** Returns the latest outcomes of the activities. */
    public Outcomes outcomes() {
        return outcomes;
    }

    /** Returns the forecast of the budgets whose exhaustion would stop new work. */
    public BudgetForecast budgets() {
        return budgets;
    }

    /** Returns the work that makes no progress because this node's build cannot run it. */
    public WaitingWork waiting() {
        return waiting;
    }

    /** Returns a new progress tracker for work that runs on this node. The work is not due yet. */
    public DueWork track(Host host, WorkKind kind, String subject) {
        return new DueWork(due, host, kind, subject);
    }

    /** Returns the gate that attempts pass before they start. */
    public HeapGate gate() {
        return gate;
    }

    /** Returns the wait for the writes of one attempt. {@code ended} tells whether that attempt should stop. */
    public OverloadWait newWait(Host host, WorkKind kind, String subject, BooleanSupplier ended) {
        return new OverloadWait(host, track(host, kind, subject), ended);
    }

    /** Returns a new progress tracker for the timers of a group. */
    public DueWork timersOf(ServiceGroup<?, ?> group) {
        return track(group.host(), WorkKind.TIMER, "timers of " + group.group().name());
    }

    /** Polls a source of stalls every second, until the caller runs the returned action. */
    public Runnable watch(Supplier<List<Stall>> source) {
        sources.add(source);
        return () -> sources.remove(source);
    }

    /**
     * Records that a relay's attempt has failed. The relay counts as making no progress until {@link #clear}.
     *
     * @param relay the relay, as a phrase such as "the relay from a to b"
     */
    public void failed(WorkKind kind, String relay, String reason) {
        relays.computeIfAbsent(relay, name -> track(started().node.host(), kind, name))
                .refused(RELAY_CAUSE, Names.shown(reason, REASON_MAX));
    }

    /** Records that a relay has made progress, has no work, or no longer runs on this node. */
    public void clear(String relay) {
        Optional.ofNullable(relays.remove(relay)).ifPresent(DueWork::end);
    }

    /**
     * Lists a warning of this node for a day. It is for a loss that no caller learns of.
     *
     * @param message begins with a code, and has no values of the application
     * @return whether no warning with this code and subject was listed
     */
    public boolean listWarning(String subject, String message) {
        MusterNode node = started().node;
        return warnings.add(ProblemKind.NODE_WARNING.onNode(node.id(), subject, message), node.host());
    }

    private Stream<Stall> all() {
        return Stream.concat(due.stream().map(DueWork::stall), ofSources.stream());
    }

    /** Returns the stalls that have lasted long enough to count as stuck, oldest first. */
    private List<Stall> stuck() {
        return all().filter(stall -> stall.age().compareTo(stall.refused() ? REFUSAL_LIMIT : started().limit) >= 0)
                .sorted(OLDEST_FIRST)
                .toList();
    }

    private Duration step() {
        ofSources = sources.stream().flatMap(Stalls::ask).toList();
        Host host = started().node.host();
        Map<String, Long> next = new HashMap<>();
        for (Stall stall : stuck()) {
            if (next.size() < LOGGED_MAX && !next.containsKey(stall.subject())) {
                Long at = nextLogs.get(stall.subject());
                if (at == null || !Waits.left(host, at).isPositive()) {
                    at = Waits.deadline(host, LOG_EVERY);
                    Driver.LOG.log(Level.WARNING, describe(stall));
                }
                next.put(stall.subject(), at);
            }
        }
        nextLogs = next;
        return Driver.IDLE;
    }

    private static Stream<Stall> ask(Supplier<List<Stall>> source) {
        try {
            return source.get().stream();
        } catch (MusterException e) {
            // A group that cannot be read is reported separately, as a problem of its node.
            return Stream.empty();
        }
    }

    /** Returns a message for each relay that is stalled now, and for the work that waits for other code. */
    public List<String> reported() {
        return Stream.concat(stalledRelays().stream(), waiting.reported().stream())
                .toList();
    }

    private List<String> stalledRelays() {
        return started == null
                ? List.of()
                : stuck().stream()
                        .filter(stall -> stall.kind().isRelay())
                        .map(Stalls::describe)
                        .sorted()
                        .toList();
    }

    @Override
    public void findProblems(Findings findings) {
        findings.addOwn(
                "stuck work", () -> stuck().stream().map(Stalls::problem).toList());
        findings.addOwn("warnings", () -> warnings.current(started().node.host()));
        findings.addOwn(
                "budgets",
                () -> budgets.exhausting().stream()
                        .map(each ->
                                ProblemKind.BUDGET_FILLING.onNode(started().node.id(), each.budget(), each.message()))
                        .toList());
        findings.addIfHeld(
                "abandoned fields",
                () -> Optional.of(waiting.builds().abandonedFields())
                        .filter(fields -> !fields.isEmpty())
                        .map(fields -> fields.stream().map(Stalls::abandoned).toList()));
        findings.addOwn(
                "waiting work",
                () -> waiting.namesByCause().entrySet().stream()
                        .map(cause -> ProblemKind.STRANDED_WORK.inCluster(
                                "",
                                ServiceCodes.WAITS_FOR_OTHER_CODE + " waiting for "
                                        + Redaction.withoutValues(cause.getKey()),
                                cause.getValue().size(),
                                cause.getValue().getFirst()))
                        .toList());
    }

    private static Problem abandoned(String field) {
        return ProblemKind.STRANDED_WORK.inCluster(
                "field " + field,
                ServiceCodes.VALUE_OF_NEWER_BUILD + " no member runs the build that has written it, so values that"
                        + " hold it cannot be changed or processed. Deploy that build again, or discard the field"
                        + " with 'muster release accept-loss'",
                1,
                "");
    }

    private static Problem problem(Stall stall) {
        return stall.kind().isRelay()
                ? ProblemKind.RELAY_STALLED.inCluster(stall.subject(), stall.cause(), 1, stall.example())
                : ProblemKind.STUCK_WORK.inCluster(stall.subject(), stall.cause(), 1, details(stall));
    }

    private static String details(Stall stall) {
        return "no progress for " + stall.age().toSeconds() + " s"
                + (stall.example().isEmpty() ? "" : ": " + stall.example());
    }

    private static String describe(Stall stall) {
        return stall.kind().isRelay()
                ? ServiceCodes.RELAY_STALLED + " " + stall.subject() + " makes no progress, and keeps its messages: "
                        + stall.example()
                : Names.shown(
                        ServiceCodes.WORK_STUCK + " " + stall.subject() + " is stuck: " + stall.cause() + "; "
                                + details(stall),
                        3 * REASON_MAX);
    }
}

package io.muster.service.management.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.json.Json;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.service.job.JobOptions;
import io.muster.service.job.StoredSchedule;
import io.muster.service.lock.LockStatus;
import io.muster.service.schedule.Schedule;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Backoff;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowDetails;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import io.muster.service.workflow.internal.WorkflowClient;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the routes for operators change, and what they report about it. */
@Tag("slow")
class OperatorActionsTest {
    private static final Map<String, String> KEYS = Map.of(
            "muster.shards", "2",
            "muster.queue.partner.concurrency", "1",
            "muster.management.monitor-token", "m".repeat(32),
            "muster.management.changes-per-minute", "100000");
    private static final StartOptions TOMORROW = StartOptions.DEFAULT.withDelay(Duration.ofDays(1));

    private final Mailer mailer = new Mailer();
    private volatile boolean refundWorks = true;

    @AutoClose
    private final ServiceCluster cluster =
            new ServiceCluster(1, KEYS, this::register, Service.LOCKS, Service.WORKFLOWS);

    private final Services services = cluster.on("n1");
    private final Workflows workflows = services.workflows();
    private final AdminCalls admin = new AdminCalls(new ManagementApi(services));

    public interface Bank {
        void refund();
    }

    /** Waits with a slow compensation, or fails, or runs the rest of its script in a child. */
    public record Order(Bank bank) implements WorkflowCode<String, String> {
        @Override
        public String run(String script, WorkflowContext wf) {
            if (script.startsWith("child ")) {
                return wf.child(Order.class, script.substring(6)).join();
            } else if (script.equals("fail")) {
                throw new WorkflowFailure("declined");
            }
            wf.compensate(() -> {
                bank.refund();
                wf.sleep(Duration.ofHours(1));
            });
            return wf.receive("go", String.class);
        }
    }

    static final class Mailer {
        final List<String> sent = new CopyOnWriteArrayList<>();

        void send(String to) throws IOException {
            if (to.equals("nobody")) {
                throw new IOException("no such address");
            }
            sent.add(to);
        }
    }

    private void register(Services node) {
        Bank bank = node.workflowRegistry()
                .activities(
                        Bank.class,
                        () -> {
                            if (!refundWorks) {
                                throw new IllegalStateException("the bank is closed");
                            }
                        },
                        name -> ActivityOptions.DEFAULT.withRetries(0));
        node.workflowRegistry().register(Order.class, WorkflowOptions.named("order"), () -> new Order(bank));
        ActivityOptions attempts =
                ActivityOptions.DEFAULT.withRetries(2).withBackoff(Backoff.CONSTANT, Duration.ofSeconds(10));
        node.jobs().register(mailer, "send", JobOptions.DEFAULT.withName("mail").withAttempts(attempts));
    }

    private void start(String script, String... keys) {
        Stream.of(keys).forEach(key -> workflows.start(Order.class, key, script));
        pass(2);
    }

    private void pass(int seconds) {
        cluster.sim().runFor(Duration.ofSeconds(seconds));
    }

    private WorkflowState state(String key) {
        return workflows.execution("order", key).describe().state();
    }

    private static Map<?, ?> json(AdminCalls.Answer answer) {
        return Json.as(Json.parse(answer.body()), Map.class);
    }

    /** Returns the body that confirms a dry run. */
    private String preview(String query) {
        List<?> targets = (List<?>)
                json(admin.post("workflows/apply?dryRun=true&" + query, "")).get("targets");
        return Json.write(Map.of("targets", targets.reversed()));
    }

    @Test
    void aConfirmationLeavesLaterMatchesAndReusedKeysAlone() {
        start("wait", "a", "b", "reused");
        String confirmation = preview("action=terminate&type=order");
        workflows.execution("order", "reused").terminate("");
        workflows.execution("order", "reused").delete();
        start("wait", "later", "reused");
        admin.post("workflows/apply?action=terminate&type=order", confirmation).is(200, "\"matched\":2,\"changed\":2");
        assertEquals(
                List.of(
                        WorkflowState.TERMINATED,
                        WorkflowState.TERMINATED,
                        WorkflowState.WAITING,
                        WorkflowState.WAITING),
                Stream.of("a", "b", "later", "reused").map(this::state).toList());
        admin.post("workflows/apply?action=terminate", "{\"targets\":[]}").is(200, "\"changed\":0");
        admin.post("workflows/apply?action=terminate", "{\"targets\":[\"a\"]}").is(400, "type, key and runId");
    }

    private void replace(String key) {
        workflows.execution("order", key).terminate("");
        workflows.execution("order", key).delete();
        start("wait", key);
    }

    @ParameterizedTest
    @CsvSource({"CANCEL, true", "CANCEL, false", "TERMINATE, true", "TERMINATE, false"})
    void aBulkActionSparesARunThatTakesTheKeyMeanwhile(WorkflowSearch.Action action, boolean beforeTheCheck) {
        start("wait", "a");
        WorkflowPage found = workflows.search(WorkflowSearch.ALL);
        if (beforeTheCheck) {
            replace("a");
        }
        // The scope is asked for between the check of a run and its change.
        Function<WorkflowInfo, WorkflowSearch> scope = _ -> {
            if (!beforeTheCheck) {
                replace("a");
            }
            return WorkflowSearch.ALL;
        };
        var result = ((WorkflowClient) workflows).applyToPage(action, () -> found, scope, false);
        assertEquals(0, result.progress().changed());
        assertEquals(WorkflowState.WAITING, state("a"));
        assertFalse(workflows.execution("order", "a").describe().cancelRequested());
    }

    @ParameterizedTest
    @ValueSource(strings = {"cancel", "terminate", "resume", "retry", "restart", "delete"})
    void anActionOnOneRunSparesALaterOne(String action) {
        start("wait", "a");
        String run = "?type=order&key=a&runId="
                + workflows.execution("order", "a").describe().runId();
        replace("a");
        admin.post("workflows/" + action + run, "").is(404, "has been restarted or replaced");
        String later = workflows.execution("order", "a").describe().runId();
        admin.post("workflows/terminate?type=order&key=a&runId=" + later, "").is(200, "done");
    }

    @ParameterizedTest
    @ValueSource(strings = {"signal", "request"})
    void aMessageToOneRunSparesALaterOne(String kind) {
        start("wait", "a");
        String route = "workflows/" + kind + "?type=order&key=a&name=go&runId=";
        String first = workflows.execution("order", "a").describe().runId();
        replace("a");
        for (String runId : List.of(first, "")) {
            admin.post(route + runId, "{\"value\":\"ann\"}").is(404, "has been restarted or replaced");
        }
        pass(2);
        assertEquals(WorkflowState.WAITING, state("a"));
    }

    @Test
    void aConfirmationSkipsATargetThatNoLongerMatches() {
        start("wait", "a");
        String confirmation = preview("action=terminate&state=waiting");
        refundWorks = false;
        workflows.execution("order", "a").cancel();
        pass(2);
        admin.post("workflows/apply?action=terminate&state=waiting", confirmation)
                .is(200, "\"matched\":0");
        assertEquals(WorkflowState.PARKED, state("a"));
    }

    @Test
    void aConfirmedChildDoesNotCancelAParentThatWasNotConfirmed() {
        start("child wait", "parent");
        List<?> both = (List<?>) ((Map<?, ?>) Json.parse(preview("action=cancel&type=order"))).get("targets");
        admin.post("workflows/apply?action=cancel&type=order", Json.write(Map.of("targets", both.subList(1, 2))))
                .is(200, "\"changed\":1");
        assertFalse(workflows.execution("order", "parent").describe().cancelRequested());
    }

    @Test
    void aSecondCancellationChangesNothing() {
        start("wait", "a", "b", "c");
        admin.post("workflows/apply?action=cancel&type=order", "").is(200, "\"changed\":3");
        pass(2);
        admin.post("workflows/apply?action=cancel&type=order", "").is(200, "\"matched\":0,\"changed\":0");
        admin.post("workflows/cancel?type=order&key=a", "").is(200, "\"changed\":false");
        admin.post("workflows/resume?type=order&key=a", "").is(200, "\"changed\":false");
        admin.get("workflows/execution?type=order&key=a").is(200, "\"actions\":[\"terminate\",\"export\"]");
    }

    @Test
    void aFailedCompensationIsResumedAndNotCancelled() {
        refundWorks = false;
        start("wait", "a");
        admin.post("workflows/cancel?type=order&key=a", "").is(200, "\"changed\":true");
        pass(2);
        admin.get("workflows/search").is(200, "\"actions\":[\"retry\",\"resume\",\"terminate\"]");
        admin.post("workflows/cancel?type=order&key=a", "").is(409, "resume it");
        admin.post("workflows/apply?action=cancel&type=order", "").is(200, "\"changed\":0,\"refused\":1");
        admin.post("workflows/resume?type=order&key=a", "").is(200, "\"changed\":true");
    }

    @Test
    void anInterruptedActionTellsWhatItHasChanged() {
        start("wait", IntStream.range(0, 60).mapToObj(i -> "o" + i).toArray(String[]::new));
        CompletableFuture<AdminCalls.Answer> call =
                cluster.fork("n1", () -> admin.post("workflows/apply?action=terminate&type=order", ""));
        cluster.sim().runUntil("some have ended", Duration.ofSeconds(10), () -> terminated() >= 5);
        cluster.sim().partition("n1");
        cluster.sim().runUntil("the call ends", Duration.ofMinutes(2), call::isDone);
        AdminCalls.Answer answer = call.join();
        cluster.sim().heal();
        pass(20);
        answer.is(504, "\"outcome\":\"UNKNOWN\"");
        long changed = (Long) json(answer).get("changed");
        long unknown = (Long) json(answer).get("unknown");
        assertTrue(
                changed + unknown >= 5 && changed <= terminated() && terminated() <= changed + unknown,
                answer + " " + terminated());
    }

    private long terminated() {
        return cluster.on("n2").workflows().counts().stream()
                .filter(count -> count.state() == WorkflowState.TERMINATED)
                .mapToLong(WorkflowSearch.Count::count)
                .sum();
    }

    @Test
    void jobsDoNotFillThePagesOfAnActionOnWorkflows() {
        start("wait", "a", "b");
        services.jobs().of(Mailer::send).enqueueAll(Collections.nCopies(30, "ann"), to -> null, to -> TOMORROW);
        admin.post("workflows/apply?action=cancel&all=true&withoutJobs=true&limit=10", "")
                .is(200, "\"changed\":2,\"refused\":0,\"examples\":[],\"cursor\":\"\"");
    }

    @Test
    void aChildLeadsToItsParent() {
        start("child fail", "other", "parent");
        String child = workflows
                .execution("order", "parent")
                .details()
                .steps()
                .getFirst()
                .key();
        admin.get("workflows/parent?type=order&key=" + child).is(200, "[{\"type\":\"order\",\"key\":\"parent\"");
        admin.get("workflows/parent?type=order&key=parent").is(200, "\"executions\":[]");
        admin.get("workflows/execution?type=order&key=" + child).is(200, "\"child\":true,\"actions\":[\"delete\"");
    }

    @Test
    void aConfiguredQueueIsNotReportedAsDeleted() {
        admin.post("queues/delete?name=partner", "").is(409, "muster.queue.partner.*");
        admin.post("queues/pause?name=partner", "").is(200, "\"changed\":true");
        admin.post("queues/pause?name=partner", "").is(200, "\"changed\":false");
        admin.post("queues/limits?name=own&create=true", "").is(200, "\"configured\":false");
        admin.post("queues/delete?name=own", "").is(200, "done");
    }

    @Test
    void eachFailedAttemptHasItsOwnTime() {
        WorkflowHandle<?> job = services.jobs().of(Mailer::send).enqueue("j", "nobody", StartOptions.DEFAULT);
        pass(30);
        WorkflowDetails details = job.details();
        assertEquals(
                List.of(0L, 10L, 20L),
                details.steps().getFirst().failures().stream()
                        .map(each -> Duration.between(details.info().started(), each.time())
                                        .toSeconds()
                                / 10
                                * 10)
                        .toList());
    }

    @Test
    void locksAreFoundByPrefixAndTellTheirMode() throws Exception {
        for (String name : List.of("a", "report", "report-2", "z")) {
            var _ = services.locks().lock(name).acquire(ServiceCluster.T);
        }
        var _ = services.locks().readWriteLock("report-1").readLock().acquire(ServiceCluster.T);
        assertEquals(List.of("report false", "report-1 true", "report-2 false"), locks("prefix=report"));
        assertEquals(List.of("report false"), locks("prefix=report&limit=1"));
        assertEquals(List.of("report-1 true", "report-2 false"), locks("prefix=report&after=report"));
    }

    private List<String> locks(String query) {
        return ((List<?>) Json.parse(admin.get("locks?" + query).body()))
                .stream()
                        .map(each -> Json.as(each, LockStatus.class))
                        .map(lock -> lock.name() + " " + lock.shared())
                        .toList();
    }

    @Test
    void anyMemberIsDrainedAndResumed() {
        String leader = cluster.sim().leader(services.node().groups().getFirst());
        var _ = new AdminCalls(new ManagementApi(cluster.on(leader))).get("node");
        AdminCalls other = new AdminCalls(new ManagementApi(cluster.on(cluster.other(leader))));
        other.post("members/drain?id=" + leader, "").is(200, "done");
        pass(5);
        assertEquals(
                List.of(),
                services.node().groups().stream()
                        .filter(group -> cluster.sim().leader(group).equals(leader))
                        .toList());
        other.get("load").is(200, "\"shardWeight\":0");
        other.post("members/resume?id=" + leader, "").is(200, "done");
        assertEquals(1, cluster.on(leader).sharding().weight());
        other.post("members/drain?id=n9", "").is(404, "no member 'n9'");
    }

    @Test
    void aStoredScheduleRunsNowButDoesNotOverlap() {
        services.storedSchedules()
                .put("daily", StoredSchedule.every(Duration.ofDays(1)), Order.class, "wait", StartOptions.DEFAULT);
        pass(2);
        Optional<Instant> next =
                services.storedSchedules().find("daily").orElseThrow().next();
        admin.post("stored-schedules/trigger?name=daily", "").is(200, "done");
        admin.post("stored-schedules/trigger?name=daily", "").is(409, "allows no overlap");
        pass(2);
        assertEquals(List.of(new WorkflowSearch.Count("order", WorkflowState.WAITING, 1)), workflows.counts());
        assertEquals(
                next, services.storedSchedules().find("daily").orElseThrow().next());
        admin.post("stored-schedules/trigger?name=typo", "").is(404, "no stored schedule");
    }

    @Test
    void aMonitorSeesOnlyTheClassOfAScheduleFailure() {
        var _ = services.schedules().register("report", Schedule.every(Duration.ofDays(1)), run -> {
            throw new IllegalStateException("private");
        });
        pass(3);
        admin.post("schedules/trigger?name=report", "").is(200, "done");
        pass(3);
        admin.get("schedules/records?name=report").is(200, "private");
        for (String path : List.of("schedules", "schedules/records")) {
            ApiRequest request = new ApiRequest(
                    "GET",
                    path,
                    path.equals("schedules") ? "" : "name=report",
                    Map.of("Authorization", "Bearer " + "m".repeat(32))::get,
                    InputStream.nullInputStream(),
                    null,
                    role -> false);
            AdminCalls.read(admin.api().handle(request)).is(200, "\"detail\":\"java.lang.IllegalStateException\"");
        }
    }
}

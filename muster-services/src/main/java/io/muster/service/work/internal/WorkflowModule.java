package io.muster.service.work.internal;

import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.service.internal.CallContexts;
import io.muster.service.internal.ServiceModule;
import io.muster.service.internal.StartReceiver;
import io.muster.service.internal.backlog.BacklogHandler;
import io.muster.service.internal.problems.Findings;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.internal.problems.ProblemSource;
import io.muster.service.internal.problems.WorkCounts;
import io.muster.service.internal.sql.SqlSteps;
import io.muster.service.internal.stalls.Outcomes;
import io.muster.service.internal.stalls.Stalls;
import io.muster.service.job.StoredSchedules;
import io.muster.service.job.internal.JobClient;
import io.muster.service.job.internal.schedule.Occurrences;
import io.muster.service.job.internal.schedule.ScheduleState;
import io.muster.service.job.internal.schedule.StoredScheduleClient;
import io.muster.service.queue.Queues;
import io.muster.service.queue.internal.QueueClient;
import io.muster.service.queue.internal.QueueConfig;
import io.muster.service.queue.internal.QueueState;
import io.muster.service.sharding.internal.ShardModule;
import io.muster.service.sharding.internal.ShardPart;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.BulkActions;
import io.muster.service.workflow.internal.EngineChoice;
import io.muster.service.workflow.internal.WorkflowCatalog;
import io.muster.service.workflow.internal.WorkflowClient;
import io.muster.service.workflow.internal.WorkflowEngine;
import io.muster.service.workflow.internal.WorkflowMonitor;
import io.muster.service.workflow.internal.journal.JobList;
import io.muster.service.workflow.internal.journal.JournalEngine;
import io.muster.service.workflow.internal.journal.ShardBudgets;
import io.muster.service.workflow.internal.journal.WorkProblems;
import io.muster.service.workflow.internal.journal.state.ClosedStore;
import io.muster.service.workflow.internal.journal.state.JournalCommand;
import io.muster.service.workflow.internal.journal.state.JournalState;
import io.muster.service.workflow.internal.journal.worker.JournalWorker;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The workflows of one node. Their state lives in the shards, so this module has no group of its own. */
public final class WorkflowModule implements ServiceModule, ProblemSource {
    private final ShardModule shards;
    private final SqlSteps sql;
    private final ClosedStore store;
    private final WorkflowCatalog catalog;
    private final WorkflowClient workflows;
    private final JobClient jobs;
    private final EngineChoice choice;
    private final QueueConfig queueConfig;
    private final Stalls stalls;
    private volatile @Nullable Started started;

    private record Started(
            String node,
            WorkflowEngine engine,
            StartReceiver receiver,
            WriteBacklogs backlogs,
            QueueClient queues,
            StoredScheduleClient schedules,
            WorkProblems problems,
            JobList jobList,
            HeldWork held) {}

    /** Returns the shard parts that hold the state of workflows, queues and stored schedules. */
    public static List<ShardPart<?, ?, ?>> parts(ClosedStore store, Outcomes outcomes) {
        return List.of(
                JournalState.part(store, new Occurrences(), outcomes),
                QueueState.part((context, target, grants) -> context.send(
                        JournalState.PART,
                        target,
                        new JournalCommand.Granted(context.shard().number(), grants))),
                ScheduleState.PART);
    }

    /** Creates the module. */
    public WorkflowModule(
            MusterConfig config,
            ShardModule shards,
            ClosedStore store,
            SqlSteps sql,
            CallContexts contexts,
            Stalls stalls) {
        this.queueConfig = new QueueConfig(config);
        this.stalls = stalls;
        this.catalog = new WorkflowCatalog(contexts, stalls.waiting());
        this.workflows = new WorkflowClient(catalog);
        this.jobs = new JobClient(catalog, workflows);
        this.store = store;
        this.choice = new EngineChoice(config);
        this.shards = shards;
        this.sql = sql;
    }

    @Override
    public void start(MusterNode node) {
        catalog.attach(new WorkflowMonitor(node, catalog, stalls));
        QueueClient queues = new QueueClient(shards, queueConfig, JournalState.PART);
        JournalEngine builtIn = new JournalEngine(shards.client(JournalState.PART), catalog, sql, queues);
        WorkflowEngine engine = choice.open(builtIn, node, catalog, sql);
        workflows.attach(engine);
        StoredScheduleClient schedules = new StoredScheduleClient(shards, catalog, jobs, builtIn::checkRoom, stalls);
        WorkProblems problems = new WorkProblems(shards.client(JournalState.PART), builtIn.shards());
        started = new Started(
                node.id(),
                engine,
                builtIn.receiver(engine.equals(builtIn) ? null : workflows.starts()),
                new WriteBacklogs(node, stalls),
                queues,
                schedules,
                problems,
                new JobList(builtIn, shards.client(JournalState.PART)),
                new HeldWork(shards.client(JournalState.PART), queues, schedules, problems));
        jobs.audit().use(node.host(), builtIn::counts, schedules::countsByTarget);
        if (node.config().client()) {
            return;
        }
        stalls.budgets().watch(() -> ShardBudgets.of(shards.usage(), catalog));
        builtIn.startOnMember();
        shards.lead(JournalState.PART, leader -> new JournalWorker(builtIn, store, leader, stalls.outcomes()));
        started().held().start(stalls);
        var _ = stalls.watch(catalog.monitor().permits()::stalls);
        jobs.audit().start(node.host());
    }

    /** Starts to deliver the jobs and workflows that the writes of a group request. */
    public void relay(String group, BacklogHandler source) {
        started().backlogs().add(group, source, started().receiver());
        catalog.contexts().useWriteBacklogs(started().backlogs());
    }

    private Started started() {
        return Objects.requireNonNull(started, "the workflows have not started");
    }

    private WorkflowEngine engine() {
        return started().engine();
    }

    @Override
    public void findProblems(Findings findings) {
        started().problems().findProblems(findings);
        started().schedules().findProblems(findings);
        engine().outage()
                .ifPresent(cause -> findings.addOwn(
                        "workflow engine",
                        () -> List.of(ProblemKind.STUCK_WORK.onNode(started().node(), "workflows", cause))));
    }

    /** Returns the cause of an execution's failure, as the list of problems has it. */
    public String causeOf(WorkflowInfo info) {
        return started().problems().causeOf(info);
    }

    /** Deletes the closed executions on one page of a search. The last page also removes the matching listed losses. */
    public BulkActions.Result deletePage(WorkflowSearch search, boolean dryRun) {
        BulkActions.Result page = delete(search, engine().search(search), dryRun);
        return page.progress().cursor().isEmpty()
                ? new BulkActions.Result(
                        page.progress().plus(started().problems().dismissLosses(search, dryRun)), page.accepted())
                : page;
    }

    /** Deletes the closed ones among some executions that a search selects. */
    public BulkActions.Result delete(WorkflowSearch search, WorkflowPage page, boolean dryRun) {
        // This filter is the remedy for listed failures, so it must not free the keys of business outcomes.
        boolean keepsRejections = search.state() == WorkflowState.FAILED;
        return BulkActions.delete(
                engine(),
                page,
                info -> !keepsRejections || !started().problems().isRejection(info),
                dryRun);
    }

    /** Counts the executions of the built-in engine. */
    public WorkCounts counts() {
        return started().problems().counts();
    }

    /** Returns the client that starts and inspects workflows. */
    public WorkflowClient workflows() {
        return workflows;
    }

    /** Returns the jobs. */
    public JobClient jobs() {
        return jobs;
    }

    /** Returns the list of jobs for operators. */
    public JobList jobList() {
        return started().jobList();
    }

    /** Returns the queues. */
    public Queues queues() {
        return started().queues();
    }

    /** Returns the stored schedules. */
    public StoredSchedules schedules() {
        return started().schedules();
    }

    /** Returns the catalog of the workflows and activities whose code this node has. */
    public WorkflowCatalog catalog() {
        return catalog;
    }

    /**
     * Gives the activities of an external engine the grace period to finish. Those of the built-in engine end when the
     * shards are drained.
     */
    @Override
    public void drain(Duration grace) {
        engine().drain(grace);
    }

    @Override
    public void stop() {
        started().backlogs().stop();
        engine().stop();
        started().queues().stop();
        started().held().stop();
        jobs.audit().stop();
        catalog.monitor().stop();
    }
}

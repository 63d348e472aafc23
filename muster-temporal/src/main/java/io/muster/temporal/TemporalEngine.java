package io.muster.temporal;

import io.muster.Host;
import io.muster.ServiceException;
import io.muster.service.internal.Bytes;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowMismatch;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.internal.ListCursors;
import io.muster.service.workflow.internal.StoredExecution;
import io.muster.service.workflow.internal.WorkflowCatalog;
import io.muster.service.workflow.internal.WorkflowEngine;
import io.muster.service.workflow.internal.WorkflowType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Temporal as callers see it. */
final class TemporalEngine implements WorkflowEngine {
    private static final int STARTS_MAX = 10;

    private final Host host;
    private final Server server;
    private final Executions executions;
    private final Workers workers;
    private final WorkflowCatalog catalog;
    private final Starter starter;

    TemporalEngine(Host host, Server server, Executions executions, Workers workers, WorkflowCatalog catalog) {
        this.catalog = catalog;
        this.starter = new Starter(host, server, executions, catalog);
        this.host = host;
        this.server = server;
        this.executions = executions;
        this.workers = workers;
    }

    @Override
    public Launched start(WorkflowType type, String key, Bytes input, Launch launch) {
        Message signal = launch.signal();
        for (int attempt = 1; ; attempt++) {
            Launched launched = starter.start(type, key, input, launch);
            String id = signal == null ? "" : signal.idempotencyKey();
            if (signal == null || launched.created()) {
                return launched;
            }
            try {
                execution(type.name(), key).signal(signal.name(), signal.value(), id.isEmpty() ? null : id);
                return launched;
            } catch (ServiceException e) {
                // The execution has closed since the start found it, so the rule for a closed one applies.
                if (e.reason() != ServiceException.Reason.CLOSED || attempt == STARTS_MAX) {
                    throw e;
                }
            }
        }
    }

    @Override
    public StoredExecution execution(String type, String key) {
        return new TemporalExecution(host, server, executions, catalog, starter, type, key, null);
    }

    @Override
    public Optional<Snapshot> find(String type, String key) {
        return executions.find(type, key).map(Executions.Found::snapshot);
    }

    @Override
    public WorkflowPage search(WorkflowSearch search) {
        return new Searches(executions).page(search);
    }

    @Override
    public List<WorkflowSearch.Count> counts() {
        return new Searches(executions).counts();
    }

    @Override
    public WorkflowPage list(WorkflowQuery query) {
        ListCursors.Position after = ListCursors.after(query.cursor());
        Stream<WorkflowInfo> matches = executions.candidates(query).tailSet(after, false).stream()
                .flatMap(name -> find(name.type(), name.key()).stream())
                .map(Snapshot::info)
                .filter(info -> query.state() == null || info.state() == query.state())
                .limit(query.limit() + 1L);
        return ListCursors.first(matches, query.limit(), false);
    }

    @Override
    public List<WorkflowMismatch> verify() {
        return workers.verify();
    }

    @Override
    public Optional<String> outage() {
        return workers.outage();
    }

    @Override
    public void drain(Duration grace) {
        workers.drain(grace);
    }

    @Override
    public void stop() {
        workers.stop();
        server.close();
    }
}

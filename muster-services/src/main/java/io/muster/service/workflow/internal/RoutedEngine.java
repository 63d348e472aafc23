package io.muster.service.workflow.internal;

import io.muster.release.OpenWork;
import io.muster.service.internal.Bytes;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.StartOutcome;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowMismatch;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowSearch;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sends each call to the engine that has the execution. It asks the built-in engine first. */
final class RoutedEngine implements WorkflowEngine {
    private final WorkflowEngine builtIn;
    private final WorkflowEngine external;
    private final boolean startsOutside;

    RoutedEngine(WorkflowEngine builtIn, WorkflowEngine external, boolean startsOutside) {
        this.builtIn = builtIn;
        this.external = external;
        this.startsOutside = startsOutside;
    }

    @Override
    public StoredExecution execution(String type, String key) {
        return (builtIn.find(type, key).isPresent() ? builtIn : external).execution(type, key);
    }

    @Override
    public Launched start(WorkflowType type, String key, Bytes input, Launch launch) {
        boolean outside = !type.job()
                && builtIn.find(type.name(), key).isEmpty()
                && (startsOutside || external.find(type.name(), key).isPresent());
        return outside
                ? external.start(type, key, input, forExternal(type, launch))
                : builtIn.start(type, key, input, launch);
    }

    private static Launch forExternal(WorkflowType type, Launch launch) {
        StartOptions options = launch.options();
        if (!options.queue().isEmpty() || !type.options().queue().isEmpty()) {
            throw Refusals.unsupported("a queue");
        }
        StartOptions delayed = options.startAt()
                .map(time -> options.withDelay(Duration.between(type.now(), time)))
                .orElse(options);
        return new Launch(
                delayed,
                launch.context(),
                launch.signal(),
                launch.order(),
                launch.idempotencyKey(),
                launch.generatedKey());
    }

    @Override
    public List<StartOutcome> startAll(List<String> keys, List<StoredStart> starts) {
        return builtIn.startAll(keys, starts);
    }

    @Override
    public Launched reschedule(String key, StoredStart start, @Nullable String idempotencyKey) {
        return builtIn.reschedule(key, start, idempotencyKey);
    }

    @Override
    public Optional<Snapshot> find(String type, String key) {
        return builtIn.find(type, key).or(() -> external.find(type, key));
    }

    @Override
    public WorkflowPage list(WorkflowQuery query) {
        Map<ListCursors.Position, WorkflowInfo> merged = new HashMap<>();
        boolean more = false;
        for (WorkflowPage page : List.of(builtIn.list(query), external.list(query))) {
            page.executions()
                    .forEach(info -> merged.putIfAbsent(new ListCursors.Position(info.type(), info.key()), info));
            more |= !page.cursor().isEmpty();
        }
        return ListCursors.first(merged.values().stream(), query.limit(), more);
    }

    @Override
    public WorkflowPage search(WorkflowSearch search) {
        WorkflowPage own = builtIn.search(search);
        WorkflowPage other = external.search(search);
        return SearchPages.first(
                Stream.concat(own.executions().stream(), other.executions().stream()),
                search.limit(),
                !own.cursor().isEmpty() || !other.cursor().isEmpty());
    }

    @Override
    public List<WorkflowSearch.Count> counts() {
        return Stream.concat(builtIn.counts().stream(), external.counts().stream())
                .toList();
    }

    @Override
    public Optional<WorkflowMismatch> verify(String history) {
        return builtIn.verify(history);
    }

    @Override
    public List<WorkflowMismatch> verify() {
        return Stream.concat(builtIn.verify().stream(), external.verify().stream())
                .limit(MISMATCHES_MAX)
                .toList();
    }

    @Override
    public Optional<String> outage() {
        return external.outage();
    }

    @Override
    public void replayLocally(OpenWork.Listener listener) {
        builtIn.replayLocally(listener);
    }

    @Override
    public void drain(Duration grace) {
        external.drain(grace);
    }

    @Override
    public void stop() {
        builtIn.stop();
        external.stop();
    }
}

package io.muster.cli;

import io.muster.json.Json;
import io.muster.service.workflow.WorkflowDetails;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Prints an execution with its steps and values. */
record ExecutionReport(Output output, WorkflowDetails details) {
    static final List<String> COLUMNS =
            List.of("type", "key", "state", "steps", "updated", "waiting=waitingFor", "failure");

    void print(boolean stackTraces) {
        List<Object> history =
                details.steps().stream().<Object>map(ExecutionReport::step).toList();
        output.either(Map.of("execution", execution(), "history", history), () -> {
            output.table(List.of(details.info()), COLUMNS.toArray(String[]::new));
            output.line("");
            output.table(
                    details.steps(),
                    "slot=entry.slot",
                    "kind=entry.kind",
                    "name=entry.name",
                    "outcome=entry.outcome",
                    "attempts=entry.attempts",
                    "time=entry.time",
                    "failure=entry.failure");
            output.line("");
            printValues(stackTraces);
            details.steps().forEach(step -> printStep(step, stackTraces));
        });
    }

    private Map<String, @Nullable Object> execution() {
        Map<String, @Nullable Object> fields = Json.fields(details.info());
        fields.putAll(withValues(details, "input", "result"));
        fields.remove("info");
        fields.put("steps", details.info().steps());
        fields.put("published", values(details.published()));
        fields.put(
                "unreadSignals",
                details.unreadSignals().stream()
                        .map(signal -> withValues(signal, "value"))
                        .toList());
        return fields;
    }

    private static Map<String, @Nullable Object> step(WorkflowDetails.Step step) {
        Map<String, @Nullable Object> fields = Json.fields(step.entry());
        fields.putAll(withValues(step, "arguments", "result", "answer", "checkpoint"));
        fields.remove("entry");
        return fields;
    }

    private static Map<String, @Nullable Object> withValues(Record record, String... names) {
        Map<String, @Nullable Object> fields = Json.fields(record);
        for (String name : names) {
            fields.put(name, value(String.valueOf(fields.get(name))));
        }
        return fields;
    }

    /** Parses values that are JSON text. */
    static Map<String, @Nullable Object> values(Map<String, String> texts) {
        Map<String, @Nullable Object> values = new LinkedHashMap<>();
        texts.forEach((name, json) -> values.put(name, value(json)));
        return values;
    }

    private static @Nullable Object value(String json) {
        return json.isEmpty() ? null : Json.parseExactly(json);
    }

    private void printValues(boolean stackTraces) {
        details.attributes().forEach((name, value) -> fact("attribute " + name, value));
        details.deadline().ifPresent(time -> fact("deadline", time.toString()));
        fact("retries", details.retries() == 0 ? "" : Integer.toString(details.retries()));
        fact("input", details.input());
        fact("result", details.result());
        details.published().forEach((name, value) -> fact("published " + name, value));
        details.unreadSignals()
                .forEach(signal -> fact("unread " + signal.name(), (signal.type() + " " + signal.value()).strip()));
        if (stackTraces) {
            trace(details.stackTrace());
        }
    }

    private void printStep(WorkflowDetails.Step step, boolean stackTraces) {
        output.line(("slot " + step.entry().slot() + " " + step.entry().name()).strip()
                + (step.compensation() ? " (compensation)" : "")
                + (step.replaced() ? " (replaced)" : "") + ": " + step.durationMillis() + " ms"
                + (step.node().isEmpty() ? "" : " on " + step.node()));
        fact("  key", step.key());
        fact("  arguments", step.arguments());
        fact("  result", step.result());
        fact("  answer", step.answer());
        fact("  checkpoint", step.checkpoint());
        for (WorkflowDetails.Failure failure : step.failures()) {
            fact(failure.attempt() == 0 ? "  failure" : "  attempt " + failure.attempt(), failure.text());
            fact("    root cause", failure.rootCause().equals(failure.text()) ? "" : failure.rootCause());
            if (stackTraces) {
                trace(failure.stackTrace());
            }
        }
    }

    private void trace(String text) {
        text.lines().forEach(line -> output.line("    " + line.replace("\t", "    ")));
    }

    private void fact(String name, String value) {
        if (!value.isEmpty()) {
            output.line(name + ": " + value);
        }
    }
}

package io.muster.cli;

import io.muster.json.Json;
import io.muster.service.management.WorkflowOperations;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs below {@code workflows} that send a value. */
class WorkflowMessageVerbs {
    static final String JSON = "The value as JSON, or @FILE.";

    final CommonOptions cli;

    /** The options of a signal or a request. */
    static final class Delivery {
        @Option(names = "--idempotency-key", paramLabel = "KEY", description = "Makes a repetition harmless.")
        @Nullable
        String key;

        @Option(
                names = "--value-type",
                paramLabel = "CLASS",
                description = "Chooses among several classes that the code receives under this name.")
        @Nullable
        String valueType;

        WorkflowOperations.Message of(String name, String value) {
            return new WorkflowOperations.Message(name, json(value), valueType, key);
        }
    }

    /** The options of a start, which can also send a signal. */
    static final class Start extends StartFlags.Single {
        @Option(names = "--signal", paramLabel = "NAME", description = "Sends this signal, also to an open execution.")
        @Nullable
        String signal;

        @Option(names = "--value", paramLabel = "JSON", description = "The value of that signal, or @FILE.")
        @Nullable
        String value;

        WorkflowOperations.@Nullable Message message(Delivery delivery) {
            if (signal != null && value != null) {
                return delivery.of(signal, value);
            } else if (signal != null || value != null || delivery.key != null || delivery.valueType != null) {
                throw new IllegalArgumentException("a start with a signal needs both --signal and --value");
            }
            return null;
        }
    }

    WorkflowMessageVerbs(CommonOptions cli) {
        this.cli = cli;
    }

    WorkflowOperations operations() {
        return cli.client().workflowOperations();
    }

    /** Returns the JSON that an argument has, or that the file of {@code @FILE} has. */
    static String json(String argument) {
        String text;
        try {
            text = argument.startsWith("@") ? CommonOptions.readText(Path.of(argument.substring(1))) : argument;
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read the value: " + CommonOptions.describe(e), e);
        }
        try {
            Json.parseExactly(text);
            return text;
        } catch (IllegalArgumentException e) {
            boolean plainText = !text.isBlank() && text.chars().noneMatch(each -> "{}[]\"".indexOf(each) >= 0);
            throw plainText
                    ? new IllegalArgumentException(e.getMessage() + "; a string needs quotes, as in '\"yes\"'", e)
                    : e;
        }
    }

    @Command(name = "start", description = "Starts an execution.")
    void start(
            @Parameters(index = "0", paramLabel = "TYPE") String name,
            @Parameters(index = "1", paramLabel = "KEY") String key,
            @Parameters(index = "2", paramLabel = "INPUT", arity = "0..1", description = JSON) @Nullable String input,
            @Mixin Start start,
            @Mixin Delivery delivery) {
        WorkflowOperations.Started started = operations()
                .start(name, key, input == null ? null : json(input), start.options(), start.message(delivery));
        cli.output.result(
                started,
                (started.created() ? "the execution is started" : "the execution already exists") + " with the run id "
                        + started.runId());
    }

    @Command(name = "signal", description = "Sends a signal.")
    void signal(
            @Parameters(index = "0", paramLabel = "TYPE") String name,
            @Parameters(index = "1", paramLabel = "KEY") String key,
            @Parameters(index = "2", paramLabel = "NAME") String signal,
            @Parameters(index = "3", paramLabel = "VALUE", description = JSON) String value,
            @Mixin Delivery delivery) {
        cli.output.change("the signal is stored", () -> operations().signal(name, key, delivery.of(signal, value)));
    }

    @Command(name = "request", description = "Sends a request, and prints its answer.")
    void request(
            @Parameters(index = "0", paramLabel = "TYPE") String name,
            @Parameters(index = "1", paramLabel = "KEY") String key,
            @Parameters(index = "2", paramLabel = "NAME") String request,
            @Parameters(index = "3", paramLabel = "VALUE", description = JSON) String value,
            @Mixin Delivery delivery) {
        cli.output.json(cli.output.during(
                "waiting for the answer", () -> operations().request(name, key, delivery.of(request, value))));
    }
}

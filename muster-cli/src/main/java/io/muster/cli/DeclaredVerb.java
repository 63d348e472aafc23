package io.muster.cli;

import io.muster.service.internal.operations.Declaration;
import io.muster.service.internal.operations.Operation;
import io.muster.service.internal.operations.OperationSender;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** A verb that follows from the declaration of its operation, such as {@code queues pause NAME}. */
final class DeclaredVerb implements Runnable {
    private final CommonOptions cli;
    private final Operation operation;
    private final String done;
    private final CommandSpec spec = CommandSpec.wrapWithoutInspection(this);

    private DeclaredVerb(CommonOptions cli, Operation operation, String done) {
        this.cli = cli;
        this.operation = operation;
        this.done = done;
        spec.usageMessage().description(operation.declaration().summary());
        List<String> names = operation.declaration().required();
        for (int i = 0; i < names.size(); i++) {
            spec.addPositional(PositionalParamSpec.builder()
                    .index(Integer.toString(i))
                    .arity("1")
                    .required(true)
                    .paramLabel(names.get(i).toUpperCase(Locale.ROOT))
                    .type(String.class)
                    .build());
        }
    }

    /** Adds each declared verb to the command that the first part of its path names. */
    static void addAll(CommonOptions cli, CommandLine line) {
        for (Operation operation : Operation.values()) {
            Declaration declared = operation.declaration();
            if (declared.done() != null) {
                String[] words = declared.path().split("/", 2);
                Objects.requireNonNull(line.getSubcommands().get(words[0]), words[0])
                        .addSubcommand(words[1], new DeclaredVerb(cli, operation, declared.done()).spec);
            }
        }
    }

    @Override
    public void run() {
        Object[] values = spec.positionalParameters().stream()
                .map(each -> each.<Object>getValue())
                .toArray();
        Map<?, ?> answer = cli.output.during(
                "waiting for the cluster",
                () -> cli.client().unwrap(OperationSender.class).value(Map.class, operation.with(values)));
        cli.output.result(
                answer,
                Boolean.FALSE.equals(answer.get("changed")) ? "there was nothing to do" : done.formatted(values));
    }
}

package io.muster.cli;

import io.muster.json.Json;
import io.muster.service.internal.operations.Operation;
import io.muster.service.internal.operations.OperationSender;
import io.muster.service.management.internal.WriteRoutes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verb {@code beans call}. */
@Command(name = "call", description = "Runs a write of a bean once, past the application's guards.")
final class CallVerb implements Callable<Integer> {
    private final CommonOptions cli;
    private final BeanVerbs beans;
    private final Set<String> fields = new TreeSet<>();

    @Parameters(index = "0", paramLabel = "BEAN")
    String bean = "";

    @Parameters(index = "1", paramLabel = "METHOD", arity = "0..1", description = "Omit it to list the writes.")
    @Nullable
    String method;

    @Parameters(index = "2", paramLabel = "ARGUMENTS", arity = "0..1", description = "A JSON array.")
    @Nullable
    String arguments;

    @Option(names = "--field", paramLabel = "FIELD", description = "With --from, only the lines of this field.")
    @Nullable
    String field;

    @Option(names = "--from", paramLabel = "FILE", description = "JSON Lines, such as an export; - for standard input.")
    @Nullable
    Path from;

    @Mixin
    WriteSender writes = new WriteSender();

    CallVerb(CommonOptions cli, BeanVerbs beans) {
        this.cli = cli;
        this.beans = beans;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (from != null && (method == null || arguments != null)) {
            throw new IllegalArgumentException("with --from, give a METHOD and no ARGUMENTS");
        } else if (method == null) {
            cli.output.table(
                    cli.client()
                            .unwrap(OperationSender.class)
                            .list(WriteRoutes.WriteInfo.class, Operation.BEANS_WRITES.with(bean, beans.group)),
                    "method=signature",
                    "parameters");
            return 0;
        }
        Operation.Call call = Operation.BEANS_CALL.with(bean, method, beans.group);
        WriteRoutes.Written written = from == null
                ? writes.send(
                        cli, call, Json.write(JsonFile.parse("ARGUMENTS", Objects.requireNonNullElse(arguments, "[]"))))
                : writes.sendAll(cli, call, from, this::wanted);
        written.failures().forEach(failure -> cli.output.note("muster: " + failure));
        cli.output.result(
                written,
                written.result() != null
                        ? Json.write(written.result())
                        : written.done() + " done, " + written.failed() + " failed");
        return written.failed() == 0 ? 0 : MusterCli.FAILED;
    }

    private boolean wanted(Map<?, ?> line) {
        boolean wanted = bean.equals(line.get("bean"))
                && (field == null || field.equals(line.get("field")))
                && (beans.group == null || beans.group.equals(line.get("group")));
        if (wanted
                && line.containsKey("field")
                && fields.add(line.get("field") + " in " + line.get("group"))
                && fields.size() > 1) {
            throw new IllegalArgumentException(
                    "the lines are of several fields, " + fields + ": choose one with --field or --group");
        }
        return wanted;
    }
}

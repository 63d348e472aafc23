package io.muster.cli;

import io.muster.service.management.JobOperations;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verb {@code jobs}. */
@Command(name = "jobs", description = "Lists or enqueues jobs. The verb workflows shows and retries single ones.")
final class JobVerbs implements Runnable {
    private final CommonOptions cli;

    JobVerbs(CommonOptions cli) {
        this.cli = cli;
    }

    private JobOperations operations() {
        return cli.client().jobOperations();
    }

    @Override
    public void run() {
        cli.output.table(operations().list(), "type", "argument", "open", "completed", "failed");
        operations().missing().forEach(job -> cli.output.note(job.message()));
    }

    @Command(name = "missing", description = "Lists the jobs whose code the node lacks; exits with 1 if there are any.")
    int missing() {
        List<JobOperations.MissingJob> missing = operations().missing();
        cli.output.either(missing, () -> missing.forEach(job -> cli.output.line(job.message())));
        return missing.isEmpty() ? 0 : MusterCli.FAILED;
    }

    @Command(name = "enqueue", description = "Enqueues a job.")
    void enqueue(
            @Parameters(index = "0", paramLabel = "JOB") String type,
            @Parameters(index = "1", paramLabel = "ARGUMENT", arity = "0..1", description = WorkflowMessageVerbs.JSON)
                    @Nullable
                    String argument,
            @Option(names = "--key", paramLabel = "KEY", description = "Makes a repetition harmless.") @Nullable
                    String key,
            @Mixin StartFlags.Single start) {
        JobOperations.EnqueuedJob job = operations()
                .enqueue(type, key, argument == null ? null : WorkflowMessageVerbs.json(argument), start.options());
        cli.output.result(
                job, job.type() + (job.created() ? " is enqueued" : " already exists") + " with the key " + job.key());
    }
}

package io.muster.cli;

import io.muster.Outcome;
import io.muster.platform.FileRetries;
import io.muster.service.internal.operations.Operation;
import io.muster.service.internal.operations.OperationSender;
import io.muster.service.management.ManagementException;
import io.muster.service.management.internal.WriteRoutes.Written;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.DoubleConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Sends writes under an idempotency key, and repeats those whose outcome is unknown. */
final class WriteSender {
    private static final int ATTEMPTS_MAX = 5;
    private static final int FAILURES_SHOWN = 10;
    private static final Duration PAUSE = Duration.ofMillis(500);

    @Option(
            names = "--idempotency-key",
            paramLabel = "KEY",
            description = "A repeated command with this key has no further effect; random by default.")
    String key = UUID.randomUUID().toString();

    Written send(CommonOptions cli, Operation.Call call, String input) throws InterruptedException {
        return repeat(cli, call, "idempotencyKey", key, "input", new OperationSender.Value(input));
    }

    /** Has all lines checked, and then written. They wait in a temporary file, because a pipe can be read only once. */
    Written sendAll(CommonOptions cli, Operation.Call call, InputLines lines, Predicate<Map<?, ?>> wanted)
            throws IOException, InterruptedException {
        Path batches = Files.createTempFile("muster-", ".jsonl.tmp");
        batches.toFile().deleteOnExit();
        try {
            int count;
            try (Writer out = Files.newBufferedWriter(batches)) {
                count = lines.split(wanted, out);
            }
            if (count > 1) {
                sendBatches(cli, call, batches, count, true);
            }
            cli.output.note("if this command breaks off, repeat it with --idempotency-key " + key);
            return sendBatches(cli, call, batches, count, false);
        } finally {
            FileRetries.delete(batches);
        }
    }

    private Written sendBatches(CommonOptions cli, Operation.Call call, Path batches, int count, boolean dryRun)
            throws IOException, InterruptedException {
        DoubleConsumer progress = cli.output.share(dryRun ? "checking" : "writing");
        Written sum = new Written(0, 0, 0, List.of(), null);
        try (BufferedReader in = Files.newBufferedReader(batches)) {
            for (int i = 1; i <= count; i++) {
                Written next = repeat(
                        cli,
                        call,
                        "idempotencyKey",
                        key + "/" + i,
                        "dryRun",
                        dryRun,
                        "lines",
                        new OperationSender.Value(Objects.requireNonNull(in.readLine())));
                sum = new Written(
                        sum.done() + next.done(),
                        sum.skipped() + next.skipped(),
                        sum.failed() + next.failed(),
                        Stream.concat(sum.failures().stream(), next.failures().stream())
                                .limit(FAILURES_SHOWN)
                                .toList(),
                        null);
                progress.accept((double) i / count);
            }
        }
        return sum;
    }

    private Written repeat(CommonOptions cli, Operation.Call call, Object... more) throws InterruptedException {
        List<@Nullable Object> arguments = new ArrayList<>(call.arguments());
        arguments.addAll(List.of(more));
        long deadline = System.nanoTime() + cli.timeout.toNanos();
        int inDoubt = 0;
        while (true) {
            try {
                return cli.client()
                        .unwrap(OperationSender.class)
                        .value(Written.class, new Operation.Call(call.operation(), arguments));
            } catch (ManagementException e) {
                // After an attempt that may have taken effect, no refusal proves that nothing has changed.
                inDoubt += inDoubt > 0 || e.outcome() == Outcome.UNKNOWN ? 1 : 0;
                boolean late = System.nanoTime() - deadline > 0;
                if (inDoubt == 0 && (late || e.status() != 429)) {
                    throw e;
                } else if (late || inDoubt == ATTEMPTS_MAX) {
                    throw new ManagementException(
                            e.status(),
                            Outcome.UNKNOWN,
                            e.getMessage() + ". It is safe to repeat the command with --idempotency-key " + key);
                }
            }
            Thread.sleep(PAUSE);
        }
    }
}

package io.muster.cli;

import io.muster.Outcome;
import io.muster.service.internal.operations.Operation;
import io.muster.service.internal.operations.OperationSender;
import io.muster.service.management.ManagementException;
import io.muster.service.management.internal.WriteRoutes.Written;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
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
    @Nullable
    String givenKey;

    private final String randomKey = UUID.randomUUID().toString();

    private String key() {
        return givenKey == null ? randomKey : givenKey;
    }

    Written send(CommonOptions cli, Operation.Call call, String input) throws InterruptedException {
        return repeat(cli, call, Written.class, "idempotencyKey", key(), "input", new OperationSender.Value(input));
    }

    /** Has the wanted entries of a file checked, and then passed to a write. */
    Written sendAll(CommonOptions cli, Operation.Call call, Path file, Predicate<Map<?, ?>> wanted)
            throws IOException, InterruptedException {
        try (InputLines lines = InputLines.ofArguments(cli, file, wanted)) {
            if (lines.count() > 1) {
                lines.forEach(
                        cli.output.share("checking"),
                        (number, body) -> sendPart(cli, call, Written.class, number, body, true));
            }
            cli.output.note("if this command breaks off, repeat it with --idempotency-key " + key());
            List<Written> parts = new ArrayList<>();
            try {
                lines.forEach(
                        cli.output.share("writing"),
                        (number, body) -> parts.add(sendPart(cli, call, Written.class, number, body, false)));
            } catch (ManagementException e) {
                cli.output.note(sum(parts).done() + " lines were written before the request that has failed");
                throw e;
            }
            return sum(parts);
        }
    }

    private static Written sum(List<Written> parts) {
        return new Written(
                parts.stream().mapToLong(Written::done).sum(),
                parts.stream().mapToLong(Written::skipped).sum(),
                parts.stream().mapToLong(Written::failed).sum(),
                parts.stream()
                        .flatMap(part -> part.failures().stream())
                        .limit(FAILURES_SHOWN)
                        .toList(),
                null);
    }

    /** Sends one body of {@link InputLines}. */
    <T> T sendPart(CommonOptions cli, Operation.Call call, Class<T> reply, int number, String body, boolean dryRun)
            throws InterruptedException {
        OperationSender.Value lines = new OperationSender.Value(body);
        return repeat(cli, call, reply, "idempotencyKey", key() + "/" + number, "dryRun", dryRun, "lines", lines);
    }

    private <T> T repeat(CommonOptions cli, Operation.Call call, Class<T> reply, Object... more)
            throws InterruptedException {
        List<@Nullable Object> arguments = new ArrayList<>(call.arguments());
        arguments.addAll(List.of(more));
        long deadline = System.nanoTime() + cli.timeout.toNanos();
        int inDoubt = 0;
        while (true) {
            try {
                return cli.client()
                        .unwrap(OperationSender.class)
                        .value(reply, new Operation.Call(call.operation(), arguments));
            } catch (ManagementException e) {
                // After an attempt that may have taken effect, no refusal proves that nothing has changed.
                inDoubt += inDoubt > 0 || e.outcome() == Outcome.UNKNOWN ? 1 : 0;
                boolean late = System.nanoTime() - deadline > 0;
                if (e.outcome() == Outcome.APPLIED || (inDoubt == 0 && (late || e.status() != 429))) {
                    throw e;
                } else if (late || inDoubt == ATTEMPTS_MAX) {
                    throw new ManagementException(
                            e.status(),
                            Outcome.UNKNOWN,
                            e.getMessage() + ". It is safe to repeat the command"
                                    + (call.operation().equals(Operation.IMPORT.declaration())
                                            ? ""
                                            : " with --idempotency-key " + key()));
                }
            }
            Thread.sleep(PAUSE);
        }
    }
}

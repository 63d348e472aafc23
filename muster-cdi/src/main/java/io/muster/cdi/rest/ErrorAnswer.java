package io.muster.cdi.rest;

import io.muster.ApplicationFailedException;
import io.muster.ApplyHaltedException;
import io.muster.CommandId;
import io.muster.MusterException;
import io.muster.NotLeaderException;
import io.muster.NotReadyException;
import io.muster.StorageException;
import io.muster.json.Json;
import io.muster.status.HttpStatus;
import io.muster.status.Redaction;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP response for a {@link MusterException}. It is separate from the mapper because it needs no REST runtime.
 *
 * @param status the status code
 * @param headers the response headers
 * @param body {@code {"code","outcome","message","commandId"}}
 */
record ErrorAnswer(int status, Map<String, String> headers, String body) {
    /** The outcome of a command that was applied and threw. A client that reads DEFINITE may send the command again. */
    private static final String APPLIED = "APPLIED";

    private static final int UNAVAILABLE = 503;

    static ErrorAnswer of(MusterException failure) {
        int status = HttpStatus.of(failure);
        Map<String, String> headers = new TreeMap<>();
        failure.commandId().ifPresent(id -> headers.put("Muster-Command-Id", id.toString()));
        if (status == UNAVAILABLE) {
            headers.put(
                    "Retry-After", Long.toString(seconds(failure.retryAfter().orElse(Duration.ofSeconds(1)))));
        }
        if (failure instanceof NotLeaderException notLeader) {
            notLeader.leaderId().ifPresent(leader -> headers.put("Muster-Leader", leader));
        }
        Map<String, @Nullable Object> body = new LinkedHashMap<>();
        body.put("code", failure.code());
        body.put(
                "outcome",
                failure instanceof ApplicationFailedException
                        ? APPLIED
                        : failure.outcome().name());
        body.put("message", message(failure));
        body.put("commandId", failure.commandId().map(CommandId::toString));
        return new ErrorAnswer(status, headers, Json.write(body));
    }

    /** The text of a node that has halted or cannot store may name its files; that of the application stays whole. */
    private static @Nullable String message(MusterException failure) {
        String text = failure.getMessage();
        boolean ofNode = failure instanceof StorageException
                || failure instanceof NotReadyException
                || failure instanceof ApplyHaltedException;
        return text != null && ofNode ? Redaction.withoutPaths(text) : text;
    }

    /** Whole seconds, as the header wants them; zero would mean at once. */
    private static long seconds(Duration wait) {
        return Math.max(1, (wait.toMillis() + 999) / 1000);
    }
}

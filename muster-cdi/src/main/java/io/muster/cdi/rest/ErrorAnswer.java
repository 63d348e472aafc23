package io.muster.cdi.rest;

import io.muster.AlreadyAppliedException;
import io.muster.ApplyHaltedException;
import io.muster.CommandId;
import io.muster.CommandRejectedException;
import io.muster.IdempotencyConflictException;
import io.muster.MusterException;
import io.muster.NotLeaderException;
import io.muster.NotReadyException;
import io.muster.Outcome;
import io.muster.StorageException;
import io.muster.codes.ServiceCodes;
import io.muster.json.Json;
import io.muster.status.HttpStatus;
import io.muster.status.Redaction;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP response for a {@link MusterException}. It is separate from the mapper because it needs no REST runtime.
 *
 * @param status the status code
 * @param headers the response headers
 * @param body {@code {"code","outcome","message","commandId"}}
 */
record ErrorAnswer(int status, Map<String, String> headers, String body) {
    private static final int SERVER_ERROR = 500;
    private static final int UNAVAILABLE = 503;
    private static final int GATEWAY_TIMEOUT = 504;

    /** Matches the body of a definite failure. The group is the code. */
    private static final Pattern DEFINITE_BODY =
            Pattern.compile("\\{\"code\":\"(MUSTER-\\d+)\",\"outcome\":\"DEFINITE\",.*", Pattern.DOTALL);

    /** The codes, besides those of status 500, whose messages repeat an exception of the application. */
    private static final Set<String> QUOTING = Set.of(ApplyHaltedException.CODE, ServiceCodes.WORKFLOW_FAILED);

    /** Matches the name of a voided write and the class of its error, which contain no value of the application. */
    private static final Pattern VOIDED_WRITE =
            Pattern.compile("MUSTER-040[45] [^:]*: ([\\w.$]+\\([\\w.$, <>?\\[\\]]*\\)( threw [\\w.$]+)?)");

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
        return new ErrorAnswer(
                status, headers, body(failure.code(), failure.outcome().name(), message(failure), failure.commandId()));
    }

    /** Returns the body for a request that was refused before any call. */
    static String ofBadRequest(String code, String text) {
        return body(code, Outcome.DEFINITE.name(), code + " " + text, Optional.empty());
    }

    private static String body(String code, String outcome, String message, Optional<CommandId> id) {
        Map<String, @Nullable Object> body = new LinkedHashMap<>();
        body.put("code", code);
        body.put("outcome", outcome);
        body.put("message", message);
        body.put("commandId", id.map(CommandId::toString));
        return Json.write(body);
    }

    /**
     * Returns the status and the body that replace those of a definite failure, because its request has made other
     * writes. It is empty for any other response.
     */
    static Optional<ErrorAnswer> afterWrites(int status, String body, Outcome withKey, Outcome withoutKey) {
        Matcher definite = DEFINITE_BODY.matcher(body);
        Outcome earlier = withoutKey == Outcome.DEFINITE ? withKey : withoutKey;
        if (earlier == Outcome.DEFINITE || !definite.matches()) {
            return Optional.empty();
        }
        boolean applied = earlier == Outcome.APPLIED;
        String outcome = applied ? "PARTIAL" : Outcome.UNKNOWN.name();
        if (status != UNAVAILABLE || withoutKey == Outcome.DEFINITE) {
            return Optional.of(new ErrorAnswer(status, Map.of(), body.replaceFirst("DEFINITE", outcome)));
        }
        // The failure's own message would advise a retry.
        String code = definite.group(1);
        String message = code + " a call has failed after a write of this request that "
                + (applied ? "was" : "may have been") + " applied. A repetition would apply that write again";
        return Optional.of(new ErrorAnswer(
                applied ? SERVER_ERROR : GATEWAY_TIMEOUT, Map.of(), body(code, outcome, message, Optional.empty())));
    }

    /** Returns whether the message of a failure may quote the application, and so stays out of the response. */
    static boolean isHidden(MusterException failure) {
        return HttpStatus.of(failure) == SERVER_ERROR
                || failure.getCause() != null
                // The text of a receipt is fixed, although Fault Tolerance adds its earlier attempts to it.
                || (failure.getSuppressed().length > 0 && !(failure instanceof AlreadyAppliedException))
                || QUOTING.contains(failure.code())
                || (failure instanceof CommandRejectedException rejected
                        && rejected.reason() == CommandRejectedException.Reason.NOT_ENCODABLE);
    }

    private static String message(MusterException failure) {
        if (failure instanceof IdempotencyConflictException) {
            // The application may have put more than the client's text into the key.
            return failure.code() + " the idempotency key belongs to another request, which may have been applied";
        }
        if (isHidden(failure)) {
            Matcher voided = VOIDED_WRITE.matcher(String.valueOf(failure.getMessage()));
            String what = voided.lookingAt() ? "the write was voided: " + voided.group(1) : "the request has failed";
            return failure.code() + " " + what + "; the server has the details";
        }
        // The text of a node that has halted or cannot store may name its files.
        boolean ofNode = failure instanceof StorageException || failure instanceof NotReadyException;
        return ofNode ? Redaction.forAnyone(failure.getMessage()) : failure.getMessage();
    }

    /** Whole seconds, as the header wants them; zero would mean at once. */
    private static long seconds(Duration wait) {
        return Math.max(1, (wait.toMillis() + 999) / 1000);
    }
}

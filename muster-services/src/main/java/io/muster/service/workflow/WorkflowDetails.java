package io.muster.service.workflow;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An execution with its data. Each value is JSON text, in which {@code @Sensitive} fields are masked. A value is the
 * empty string if there is none, or if it is not kept.
 *
 * @param info its description
 * @param attributes the attributes of its start
 * @param deadline when it is cancelled, if it has a deadline
 * @param input the input of its current run
 * @param result its result
 * @param stackTrace the exception that has failed or parked it, with its causes; or empty
 * @param steps the steps of the current run by slot, preceded by those that retries and restarts have replaced
 * @param unreadSignals the signals and requests that the code has not received, the oldest first
 * @param published the values that the code has published, by name
 * @param retries how often it was retried or restarted
 */
public record WorkflowDetails(
        WorkflowInfo info,
        Map<String, String> attributes,
        Optional<Instant> deadline,
        String input,
        String result,
        String stackTrace,
        List<Step> steps,
        List<Signal> unreadSignals,
        Map<String, String> published,
        int retries) {

    /**
     * A step with its data.
     *
     * @param entry its description
     * @param round the number of retries and restarts before it was made
     * @param replaced whether a later retry or restart has taken it out of the journal
     * @param compensation whether a compensation has made it
     * @param started when it, or its first attempt, began
     * @param durationMillis the time from then to its latest change
     * @param node the node of an activity's latest attempt, or empty
     * @param key the idempotency key of an activity, or the key of a child; otherwise empty
     * @param arguments the arguments of an activity or the input of a child; values above 4 KiB are not kept
     * @param result the result, or the value of a signal
     * @param answer the answer to a request, or the reason for its refusal as a JSON string
     * @param checkpoint the latest {@linkplain ActivityContext#heartbeat heartbeat} of an unfinished activity
     * @param failures the failed attempts, of which the first and the latest nine are kept; or the failure of a child
     */
    public record Step(
            HistoryEntry entry,
            int round,
            boolean replaced,
            boolean compensation,
            Instant started,
            long durationMillis,
            String node,
            String key,
            String arguments,
            String result,
            String answer,
            String checkpoint,
            List<Failure> failures) {}

    /**
     * A failed attempt.
     *
     * @param attempt its number from 1, or 0 for a step that is no activity
     * @param time when it ended
     * @param node where it ran, or empty
     * @param text the exception and its causes, on one line
     * @param rootCause the last of the causes
     * @param stackTrace the exception and its causes with their frames, or empty if they are not kept
     */
    public record Failure(int attempt, Instant time, String node, String text, String rootCause, String stackTrace) {}

    /**
     * A signal or a request that waits for the code.
     *
     * @param name its name
     * @param type the simple name of its class
     * @param value its value
     * @param request whether its sender waits for an answer
     */
    public record Signal(String name, String type, String value, boolean request) {}
}

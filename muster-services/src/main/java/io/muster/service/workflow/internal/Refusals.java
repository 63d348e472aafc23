package io.muster.service.workflow.internal;

import io.muster.IdempotencyConflictException;
import io.muster.MusterException;
import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.AppliedCallException;
import io.muster.service.internal.Driver;
import io.muster.service.internal.RequestKey;
import io.muster.service.workflow.WorkflowInfo;

/** The exceptions that all engines throw to callers. */
public final class Refusals {
    private Refusals() {}

    /** Returns the exception for an execution that does not exist. */
    public static ServiceException unknown(String type, String key) {
        return new ServiceException(
                ServiceCodes.NO_SUCH_EXECUTION,
                ServiceException.Reason.NOT_FOUND,
                "there is no workflow " + type + "/" + key
                        + ": it was never started, or its retention has ended, or a full shard has evicted it");
    }

    /** Returns the exception for the handle of a start whose key an unrelated start has taken. */
    public static ServiceException replaced(String type, String key) {
        return new ServiceException(
                ServiceCodes.NO_SUCH_EXECUTION,
                ServiceException.Reason.NOT_FOUND,
                "the run of workflow " + type + "/" + key + " that this handle belongs to is gone, and a later start"
                        + " has its key. Give each start its own key, or get a handle by key to reach the later one");
    }

    /** Returns the exception for an operator's action on a run that no longer has its key. */
    static ServiceException otherRun(String type, String key) {
        return new ServiceException(
                ServiceCodes.NO_SUCH_EXECUTION,
                ServiceException.Reason.NOT_FOUND,
                "workflow " + type + "/" + key + " has been restarted or replaced, and its new run is unchanged: look"
                        + " at that run first");
    }

    /** Returns the exception for an execution of which only the key is kept. */
    public static ServiceException evicted(WorkflowInfo info) {
        return new ServiceException(
                ServiceCodes.HISTORY_EVICTED,
                ServiceException.Reason.NOT_FOUND,
                "workflow " + info.type() + "/" + info.key() + " has ended as " + info.state()
                        + ", and its result and history have expired."
                        + " To keep them longer, raise its retention or muster.shard.max-bytes, or set"
                        + " muster.workflow.when-full=refuse");
    }

    /** Returns the exception for an execution that has lost its steps, and kept its result. */
    public static ServiceException historyEvicted(String type, String key) {
        return new ServiceException(
                ServiceCodes.HISTORY_EVICTED,
                ServiceException.Reason.NOT_FOUND,
                "a full shard has evicted the history of workflow " + type + "/" + key
                        + ", and has kept its result. To keep histories longer, raise muster.shard.max-bytes");
    }

    /** Returns the exception for a start whose execution key is already in use with another input. */
    public static ServiceException conflict(String type, String key) {
        return new ServiceException(
                ServiceCodes.OTHER_INPUT,
                ServiceException.Reason.CONFLICT,
                "workflow " + type + "/" + key + " was started with another input: use another key");
    }

    /** Returns the exception for a change of a closed execution. */
    public static ServiceException closed(String type, String key) {
        return new ServiceException(
                ServiceCodes.EXECUTION_ENDED,
                ServiceException.Reason.CLOSED,
                "workflow " + type + "/" + key + " has ended and takes no more requests");
    }

    /** Returns the exception for a signal that the buffer has no room for. */
    public static OverloadedException tooManySignals(String type, String key) {
        return new OverloadedException(
                "the buffer of " + WorkflowEngine.SIGNALS_MAX + " unread signals of workflow " + type + "/" + key,
                Driver.IDLE,
                null);
    }

    /** Returns the exception for a repair that the state of an execution does not allow. */
    public static ServiceException unfit(String type, String key, String reason) {
        return new ServiceException(
                ServiceCodes.REPAIR_REFUSED,
                ServiceException.Reason.CONFLICT,
                "workflow " + type + "/" + key + " " + reason);
    }

    /** Returns the exception for a feature that an engine lacks. */
    public static ServiceException unsupported(String feature) {
        return new ServiceException(
                ServiceCodes.NOT_ON_TEMPORAL,
                ServiceException.Reason.MISUSE,
                feature + " is not available for executions on Temporal: use muster.workflow.engine=muster");
    }

    /** Throws the exception of an engine without queues, unless the name of the queue is empty. */
    public static void refuseQueue(String queue) {
        if (!queue.isEmpty()) {
            throw unsupported("the queue '" + queue + "'");
        }
    }

    /** Returns the exception for a heartbeat of an attempt that no longer counts. */
    public static ServiceException givenUp() {
        return new ServiceException(
                ServiceCodes.ATTEMPT_GIVEN_UP,
                ServiceException.Reason.CLOSED,
                "this attempt has timed out, or its execution or leader has ended: let this exception pass");
    }

    /** Returns the exception for a request whose execution has closed without answering it. */
    public static ServiceException unanswered(String type, String key, String name) {
        return new AppliedCallException(
                "the request was sent",
                new ServiceException(
                        ServiceCodes.ENDED_WITHOUT_ANSWER,
                        ServiceException.Reason.CLOSED,
                        "workflow " + type + "/" + key + " has ended without answering the request '" + name
                                + "', or no longer keeps the answer"));
    }

    /** Returns the exception for a request whose idempotency key was used for a different request. */
    public static MusterException otherRequest(String type, String key) {
        return RequestKey.isOpen()
                ? new IdempotencyConflictException(key, null)
                : unfit(type, key, "has another request under this idempotency key: use a new key");
    }

    static ServiceException misuse(String text) {
        return new ServiceException(ServiceCodes.WORKFLOW_MISUSE, ServiceException.Reason.MISUSE, text);
    }

    static ServiceException invalid(String text) {
        return new ServiceException(ServiceCodes.INVALID_VALUE, ServiceException.Reason.INVALID, text);
    }
}

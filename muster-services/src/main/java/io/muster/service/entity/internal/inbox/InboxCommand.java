package io.muster.service.entity.internal.inbox;

import io.muster.codec.type.Added;
import io.muster.service.entity.StoredMessage;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.CallContexts;
import io.muster.service.internal.Levels;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The commands of entities in a shard. Times are milliseconds. */
public sealed interface InboxCommand {
    /**
     * A call.
     *
     * @param to the entity
     * @param method the stored name of the method
     * @param arguments its encoded arguments
     * @param callers the entities that wait for the reply, outermost first
     * @param keepReply how long the reply is kept; 0 for a tell
     * @param context the values of the caller's context carriers, or null
     */
    record Call(
            Address to,
            String method,
            Bytes arguments,
            List<Address> callers,
            long keepReply,
            @Added(level = Levels.JOBS_AND_RETRIES) CallContexts.@Nullable Values context) {
        /** Creates a call without context. */
        public Call(Address to, String method, Bytes arguments, List<Address> callers, long keepReply) {
            this(to, method, arguments, callers, keepReply, null);
        }

        /** Returns this call with another time for its reply and another context. */
        public Call with(long keep, CallContexts.@Nullable Values values) {
            return new Call(to, method, arguments, callers, keep, values);
        }

        /** Returns the values of the context, which may be none. */
        public Map<String, String> values() {
            return context == null ? Map.of() : context.byName();
        }
    }

    /** Stores a call, which is due after a delay and not before a time. The shard draws an id if none is given. */
    record Enqueue(String id, Call call, long delay, long notBefore) implements InboxCommand {
        /** Returns this command with another call. */
        public Enqueue with(Call other) {
            return new Enqueue(id, other, delay, notBefore);
        }
    }

    /**
     * Ends a message.
     *
     * @param id the message
     * @param kind how it has ended
     * @param reply its result or exception
     * @param state the new state: null for the same, empty for none
     * @param tells its tells
     * @param nested the calls that it has waited for, whose replies no further delivery needs; or null
     */
    record Done(
            String id,
            Replies.Kind kind,
            Bytes reply,
            @Nullable Bytes state,
            List<Enqueue> tells,

            @Added(level = Levels.JOBS_AND_RETRIES) @Nullable
            Forget nested)
            implements InboxCommand {
        /** Creates the end of a message without nested calls. */
        public Done(String id, Replies.Kind kind, Bytes reply, @Nullable Bytes state, List<Enqueue> tells) {
            this(id, kind, reply, state, tells, null);
        }

        /** Returns this command with nested calls. */
        public Done withNested(List<String> calls) {
            return new Done(id, kind, reply, state, tells, new Forget(calls));
        }
    }

    /** Drops the replies to calls whose caller has finished, also those that are yet to come. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Forget(List<String> ids) implements InboxCommand {}

    /** Deletes the saved state of an entity, unless one of its calls may be running. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record DeleteState(Address of) implements InboxCommand {}

    /** Counts a failed delivery. A negative back-off makes the message a dead letter. */
    record Failed(String id, String failure, long backoff) implements InboxCommand {}

    /** Puts a dead letter back into its inbox. */
    record Requeue(String id) implements InboxCommand {}

    /** Removes a message if it is in a state, or in any state if that is null. */
    record Drop(String id, StoredMessage.@Nullable State onlyIf) implements InboxCommand {}
}

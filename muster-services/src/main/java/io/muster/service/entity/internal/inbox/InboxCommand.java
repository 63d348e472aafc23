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

        /** Returns a copy of this call with {@code keep} as its {@code keepReply} and {@code values} as its context. */
        public Call with(long keep, CallContexts.@Nullable Values values) {
            return new Call(to, method, arguments, callers, keep, values);
        }

        /** Returns the values of the context, which may be none. */
        public Map<String, String> values() {
            return context == null ? Map.of() : context.byName();
        }
    }

    /**
     * Stores a call, which is due after {@code delay} and not before {@code notBefore}. If {@code id} is empty, the
     * shard assigns one.
     */
    record Enqueue(String id, Call call, long delay, long notBefore) implements InboxCommand {
        /** Returns this command with another call. */
        public Enqueue with(Call other) {
            return new Enqueue(id, other, delay, notBefore);
        }
    }

    /**
     * Records the outcome of a message and removes the message.
     *
     * @param id the message
     * @param kind how it has ended
     * @param reply its result or exception
     * @param state the entity's new saved state; null keeps the old one, and empty deletes it
     * @param tells the tells that the method has sent
     * @param nested the calls that the method has made to other entities, whose replies are no longer needed; or null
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

        /** Returns a copy of this command that also drops the replies to the given nested calls. */
        public Done withNested(List<String> calls) {
            return new Done(id, kind, reply, state, tells, new Forget(calls));
        }
    }

    /** Drops the replies to calls whose caller has finished. A call that is still open will store no reply. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Forget(List<String> ids) implements InboxCommand {}

    /** Deletes the saved state of an entity, unless one of its calls may be running. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record DeleteState(Address of) implements InboxCommand {}

    /** Stores imported states. The id of the reply has the letters of their outcomes. */
    @Added(level = Levels.IMPORTED_STATES)
    record PutStates(List<SavedStates.State> states, boolean overwrite) implements InboxCommand {}

    /** Counts a failed delivery. A negative back-off makes the message a dead letter. */
    record Failed(String id, String failure, long backoff) implements InboxCommand {
        /** Returns the command that makes a message a dead letter. */
        public static Failed dead(String id, String failure) {
            return new Failed(id, failure, -1);
        }

        public boolean isDead() {
            return backoff < 0;
        }
    }

    /** Puts a dead letter back into its inbox. */
    record Requeue(String id) implements InboxCommand {}

    /** Removes a message if its state is {@code onlyIf}, or in any state if {@code onlyIf} is null. */
    record Drop(String id, StoredMessage.@Nullable State onlyIf) implements InboxCommand {}
}

package io.muster;

import io.muster.spi.QueryHandler;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * State that is replicated by applying the same commands in the same order on every node. This is the programmatic
 * equivalent of a {@code @Replicated} bean.
 *
 * <p>Commands and results are encoded according to the type arguments for {@code C} and {@code R}, which may be
 * records, enums, sealed interfaces, collections, strings, numbers and {@code java.time} types. The class must declare
 * them, as in {@code class Ledger implements StateMachine<Post, Balance>}; a lambda cannot.
 *
 * <p>The state is periodically saved in a snapshot so that the log can be compacted, and is restored on a node that
 * starts or has fallen behind. If all fields have the types above, or are collections or plain classes of them, this is
 * automatic: the non-{@code transient} fields are the state. Otherwise override both {@link #save} and {@link #load}.
 * If neither way works, the node logs a warning at startup and runs, but its log grows without bound.
 *
 * <p>{@link #apply} runs on one thread per group and never concurrently with a read of the group, so a plain
 * {@code HashMap} field is safe. It must be deterministic: no I/O, and no clock or randomness other than those of the
 * {@link ApplyContext}. An exception is a result: it is rethrown to the caller, and changes made before it are kept. An
 * {@link Error} is not a result: the write is voided and its call fails, unless another replica has applied it.
 *
 * @param <C> type of commands
 * @param <R> type of results
 */
public interface StateMachine<C, R extends @Nullable Object> {
    /**
     * Applies a committed command.
     *
     * @param command the decoded command, which is not shared
     * @param context supplies the command's log index, timestamp and random numbers, which are the same on every
     *     replica
     * @return the result for the caller, which may be null
     * @throws Exception a failure that is the same on every replica; it is rethrown to the caller
     */
    R apply(C command, ApplyContext context) throws Exception;

    /**
     * Called after each batch of log entries has been applied. If {@link #apply} buffers changes for an external store
     * in {@code transient} fields, commit them here. The rules of {@link io.muster.spi.CommandHandler#batchApplied}
     * apply.
     *
     * @param first the index of the first entry
     * @param last the index of the last entry
     * @param term the term of all entries
     * @throws Exception to halt this replica
     */
    default void batchApplied(long first, long last, long term) throws Exception {}

    /**
     * Returns a fingerprint of the state that is equal on all replicas that have applied the same commands. It is
     * included in the group's digest to reveal diverged replicas. It is called between commands and must be cheap.
     *
     * @return the fingerprint, or 0 if the state machine has none
     */
    default long digest() {
        return 0;
    }

    /**
     * Writes the whole state. No command is applied meanwhile, so keep a large state in a {@link LargeMap} or override
     * {@link #freeze}. This method is also called once at startup, followed by {@link #load}, to detect errors early.
     * It may be called up to three times for one snapshot.
     *
     * @param out receives the state as named parts
     */
    default void save(SnapshotOut out) {
        throw new UnsupportedOperationException("save is not overridden");
    }

    /**
     * Replaces the whole state with one saved on this or another node. The fields may hold an older state, which must
     * be discarded completely.
     *
     * @param in supplies the parts in the order in which they were written
     */
    default void load(SnapshotIn in) {
        throw new UnsupportedOperationException("load is not overridden");
    }

    /**
     * Captures the current state without copying it, so that it can be saved while commands are applied. This suits
     * state machines that hold immutable values and replace them. A class that overrides this method needs no
     * {@link #save}.
     *
     * @return a function that writes the captured state on another thread, or null to use {@code save}
     */
    default @Nullable Consumer<SnapshotOut> freeze() {
        return null;
    }

    /**
     * Names the version of this state machine's code, which lets {@code muster.release} cover its group. Only nodes
     * with the same name, and the same class files of the state machine and its types, then apply commands. Change the
     * name whenever other code that {@link #apply} calls has changed; the version of your build will do.
     *
     * <p>A node with other code sends the queries of a {@link QueryHandler} to a replica. It runs a lambda on a copy of
     * the state, and refuses it if that exceeds 4 MiB.
     *
     * @return the name; null by default, so that the effect of a command must never change
     */
    default @Nullable String codeVersion() {
        return null;
    }
}

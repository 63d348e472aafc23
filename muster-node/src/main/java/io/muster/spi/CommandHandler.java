package io.muster.spi;

import io.muster.ApplyContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The byte-level state machine of one group. Unless a method says otherwise, the applier calls it from one thread at a
 * time and never during a read of the group.
 *
 * <p>Exceptions from application code are results, which the handler encodes in its return value. Anything that the
 * handler itself throws halts the node, because the replica could otherwise diverge. The only exception is the
 * rejection of bytes that are not a command in any build, which is the same on every replica.
 */
public interface CommandHandler {
    /** A stateless handler that returns an empty result for every command, for nodes that only elect a leader. */
    CommandHandler NONE = new CommandHandler() {
        @Override
        public byte[] apply(byte[] command, ApplyContext context) {
            return new byte[0];
        }

        /*
         * Tells peers that this handler supports no command types, by returning only the unused type number 0. An empty
         * set would not do: it means that the supported types are undeclared, so the leader would skip its
         * compatibility check.
         */
        @Override
        public Set<Integer> commands() {
            return Set.of(0);
        }

        @Override
        public @Nullable String unsavable() {
            return null;
        }

        @Override
        public void save(OutputStream out) {}

        @Override
        public void load(InputStream in) {}
    };

    /**
     * Applies a committed command.
     *
     * @param command the encoded command; the handler takes ownership of the array
     * @param context supplies the command's log index, timestamp and random numbers, which are the same on every
     *     replica
     * @return the encoded value or failure; the caller takes ownership of the array
     * @throws io.muster.CommandRejectedException if the bytes are not a command of this group in any build; the state
     *     must be unchanged, and the rejection is the outcome on every replica
     */
    byte[] apply(byte[] command, ApplyContext context);

    /**
     * Called after each batch of entries, before reads see them and before their callers are answered. A handler with
     * an external store can commit the changes that {@link #apply} has buffered here.
     *
     * <p>A batch has at most 1,024 consecutive entries of one term, not all of which are commands. Batches differ
     * between replicas, so this method must not change replicated state. Entries after the last snapshot are applied
     * again at each start, so store {@code last} with your data. An exception halts the replica.
     *
     * @param first the index of the first entry
     * @param last the index of the last entry
     * @param term the term of all entries
     */
    default void batchApplied(long first, long last, long term) {}

    /**
     * Receives the position of the last entry in this node's stored log at startup. Called once, before the thread that
     * applies commands makes any other call to this state machine.
     *
     * <p>The node may have applied the entries up to that position before it restarted. The position differs between
     * replicas, so it must not affect state or results.
     *
     * @param lastIndex the index of the last stored entry, or 0
     * @param lastTerm its term, or 0
     */
    default void opened(long lastIndex, long lastTerm) {}

    /**
     * Tells this state machine whether a backup is waiting for a snapshot of this replica. Called on the thread that
     * applies commands, possibly with the same value as before.
     *
     * <p>A backup holds the state of all groups as of one instant, chosen after the first call with true. The snapshots
     * are taken later. While a backup is pending, do not discard data because another group has made progress: the
     * backup may not include that progress.
     *
     * @param pending false once the state has been frozen or saved, or the backup has given up
     */
    default void backupPending(boolean pending) {}

    /**
     * Returns the part of a command that must be equal in a retry with the same idempotency key. It may omit data such
     * as a trace id. This method runs during apply, so it must give the same bytes on every replica.
     *
     * @param command the encoded command
     * @return the bytes to compare; by default the whole command
     */
    default byte[] identity(byte[] command) {
        return command;
    }

    /**
     * Validates submitted bytes before they enter the log. Called concurrently on the callers' threads.
     *
     * @param command the encoded command
     * @return why the bytes are not a command of this group, or null if they are valid
     * @throws io.muster.OverloadedException to refuse a valid command for now
     */
    default @Nullable String fault(byte[] command) {
        return null;
    }

    /**
     * Returns the numbers that identify the command types that this build can apply. The leader keeps a command out of
     * the log while any member runs a build that lacks its type. Numbers must be nonzero, stable across builds, and
     * distinct between groups.
     *
     * @return the numbers, or empty if the handler does not declare them; if a node has more than 350, they are not
     *     compared
     */
    default Set<Integer> commands() {
        return Set.of();
    }

    /**
     * Returns the number that identifies a command's type, even if this build does not support that type. May be called
     * from any thread.
     *
     * @param command the encoded command, which is untrusted
     * @return the number as in {@link #commands}, or 0 if the handler does not declare numbers
     */
    default int number(byte[] command) {
        return 0;
    }

    /**
     * Returns whether a command of the given type has ever been applied to this state. The leader normally rejects a
     * command type that some member's version does not support. It allows a type that was already applied, because that
     * member cannot replicate this state anyway. May be called from any thread.
     *
     * @param number the command's number, as returned by {@link #number}
     * @return false if the command was never applied, or the handler does not track this
     */
    default boolean hasApplied(int number) {
        return false;
    }

    /**
     * Returns a fingerprint of the state that is equal on all replicas that have applied the same commands.
     *
     * @return the fingerprint, or 0 if the handler has none
     */
    default long digest() {
        return 0;
    }

    /**
     * Returns a hash of each part of the state, such as a bean, to show in which part replicas differ. Called on the
     * thread that applies commands.
     *
     * @return the hashes by part name; empty if none are computed
     */
    default SortedMap<String, Long> digests() {
        return Collections.emptySortedMap();
    }

    /**
     * Returns why the state cannot be saved in a snapshot. The log of such a group is never compacted: it grows without
     * bound and is replayed in full at every start. The node logs a warning at startup.
     *
     * @return the reason, or null if {@link #save} and {@link #load} work
     */
    default @Nullable String unsavable() {
        return "its handler does not implement save and load";
    }

    /**
     * Writes the whole state to a snapshot. Runs on the thread that applies commands, so none is applied meanwhile.
     * Equal states should produce equal bytes. Any exception that does not come from {@code out} skips this snapshot
     * and must leave the state intact.
     *
     * @param out the destination, which accepts writes of any size and need not be closed
     * @throws IOException only if {@code out} throws it
     */
    default void save(OutputStream out) throws IOException {
        throw new UnsupportedOperationException(unsavable());
    }

    /**
     * Replaces the whole state with one written by {@link #save} or {@link #freeze} on any node, by this or an older
     * build. Called between commands, possibly after some have been applied.
     *
     * @param in the untrusted source, which must be read to its end
     * @throws IOException if {@code in} ends too early
     * @throws RuntimeException if the bytes are not a state of this handler, which is then unusable
     */
    default void load(InputStream in) throws IOException {
        throw new UnsupportedOperationException(unsavable());
    }

    /**
     * Captures a point-in-time view of the state, so that another thread can write it to a snapshot while further
     * commands are applied. Capturing must be much faster than writing. The node tries this method before {@link
     * #save}.
     *
     * @return a writer of what {@code save} would write now, or null to use {@code save}
     */
    default @Nullable StateWriter freeze() {
        return null;
    }

    /**
     * Returns a human-readable name of a command. May be called from any thread.
     *
     * @param command the encoded command, which this build need not support
     * @return such as {@code Ledger.add(int)}
     */
    default String describe(byte[] command) {
        return "a command of " + command.length + " bytes";
    }

    /**
     * Formats a command as JSON for display to an administrator. May be called from any thread.
     *
     * @param command the encoded command, which this build need not support
     * @return JSON of bounded size without sensitive values; or null to show only what {@link #describe} returns
     */
    default @Nullable String showCommand(byte[] command) {
        return null;
    }

    /**
     * Formats an excerpt of the state as JSON for display to an administrator. Called while no command is being
     * applied.
     *
     * @param prefix only the state fields whose names start with this prefix are shown
     * @param limit the maximum number of elements of each collection
     * @return a JSON object of bounded size without sensitive values; or null if the state cannot be shown
     */
    default @Nullable String showState(String prefix, int limit) {
        return null;
    }

    /**
     * Returns a number that identifies the version of this handler's code. Muster compares command results and state
     * hashes only between replicas that return the same number. Change the number in any release that produces
     * different results or hashes.
     *
     * @return the number; 0 by default
     */
    default long release() {
        return 0;
    }

    /**
     * Returns the name of the command that {@link #apply} ran last. The name is reported if the replicas' states are
     * found to differ. Called after every command, so it must be cheap.
     *
     * @return a name such as {@code Ledger.add(int)}; empty by default
     */
    default String lastCommand() {
        return "";
    }

    /**
     * Returns the hash of the state that replicas compare periodically to detect divergence. An implementation may read
     * the whole state to compute it.
     *
     * @return {@link #digest()} by default
     */
    default long comparedDigest() {
        return digest();
    }
}

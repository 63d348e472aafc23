package io.muster.release;

import io.muster.ApplyContext;
import io.muster.codec.state.Precopy;
import io.muster.spi.CommandHandler;
import java.io.IOException;
import java.io.InputStream;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link CommandHandler} adds so that its group can switch between releases. Unless a method says otherwise, it
 * is called under the group's exclusive lock.
 */
public interface ApplicationCode {

    /** A call of {@link CommandHandler#load} on the group's outermost handler. */
    interface Load {
        /** Makes the call. */
        void run() throws IOException;
    }

    /**
     * Returns a hash of the classes that a command can reach. Versions of Muster without {@link #content} identify a
     * release by this hash. Any thread may call this method, and it may take long.
     */
    long fingerprint();

    /**
     * Returns a hash of all files of the application, or 0 if the fingerprint covers them. Thread-safe.
     */
    default long content() {
        return 0;
    }

    /** Returns the {@link #content} under the {@code FormerRules}, or 0. Thread-safe. */
    default long formerContent() {
        return 0;
    }

    /** Returns what earlier versions of Muster computed as the {@link #fingerprint} of this code. Thread-safe. */
    default List<Long> formerFingerprints() {
        return List.of();
    }

    /**
     * Returns the fingerprint of the build with an outline, if the outline reveals it and only class files can make it
     * differ from this build's. Thread-safe.
     */
    default OptionalLong fingerprintIn(CodeOutline recorded) {
        return OptionalLong.empty();
    }

    /**
     * Returns the names of the writes that an outline proves unchanged by the rules of an earlier version of Muster.
     * Thread-safe; a call may take long.
     *
     * @param fingerprint the {@link #fingerprint} of the build with that outline, or 0 if it is not known
     */
    default Set<String> unchangedSince(CodeOutline recorded, long fingerprint) {
        return Set.of();
    }

    /** Returns the hashes of the application's files by name, summarized to a few hundred. Thread-safe. */
    default SortedMap<String, Long> files() {
        return Collections.emptySortedMap();
    }

    /** Returns the version that the application's archive declares, or null. Thread-safe. */
    default @Nullable String version() {
        return null;
    }

    /** Returns the name of a class whose changes no hash would show, or null if there is none. */
    default @Nullable String unreadable() {
        return null;
    }

    /** Returns the name of a migration in this code, or null if it has none. Migrations run only in a switch. */
    default @Nullable String migration() {
        return null;
    }

    /** Returns the first state, or null if every node must construct the same one. Thread-safe. */
    default @Nullable FirstState firstState() {
        return null;
    }

    /** Gives a standby the outline of the active release, or null if that is not known. Thread-safe. */
    default void onActive(@Nullable CodeOutline active) {}

    /**
     * Freezes the large parts of the state, so that a switch can copy them while writes continue. Returns null if the
     * state has no such parts whose later changes can be tracked.
     */
    default @Nullable Precopy precopy() {
        return null;
    }

    /** Loads what the {@link #precopy} of another release has written, in place of the state. */
    default Precopy.Loaded loadPrecopy(InputStream in) throws IOException {
        throw new IllegalStateException("this release cannot load a part of its state");
    }

    /**
     * Returns what this code does not know of a command, such as its method or a component, or null if it knows all.
     * The answer must depend on the classes alone, because every replica then skips the command.
     *
     * @throws RuntimeException if this node cannot decode the command, although another with the same classes may
     */
    @Nullable
    String unknownPart(byte[] command);

    /**
     * Loads a state that another release has saved, and runs the migrations that the state has not had.
     *
     * @param context the index and time that migrations see, or null to run none
     * @return the stored values that this code has no place for
     * @throws RuntimeException if this code cannot take the state; it must still be able to load another
     */
    List<String> adopt(Load load, @Nullable ApplyContext context) throws IOException;

    /** Returns the losses that {@code LiveState.lostSizes} finds in the state that {@link #adopt} has migrated. */
    default List<String> lostSizes() {
        return List.of();
    }

    /**
     * Runs the read of a standby, under the shared lock.
     *
     * @param read what {@link PortableQuery#encode} returned
     * @return the encoded result, or null if this code does not know the read
     */
    default byte @Nullable [] query(byte[] read) {
        return null;
    }

    /**
     * Reports that this node has reached {@code index} by skipping entries on standby, or through a switch.
     *
     * @param notifies whether the state may have changed, so that the application must be told
     */
    void passed(long index, boolean notifies);

    /** Discards the data that the commands of a failed batch have collected for the batch hook. */
    default void discardBatch() {}

    /** Discards what the commands of a replay without effect have collected for observers and the batch hook. */
    default void discardReplay() {}

    /** Returns whether the result of a command is an exception. */
    default boolean isFailure(byte[] result) {
        return false;
    }
}

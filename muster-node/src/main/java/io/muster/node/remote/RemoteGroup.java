package io.muster.node.remote;

import io.muster.Host;
import io.muster.MusterException;
import io.muster.Requests;
import io.muster.read.ReadOptions;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A group whose reads {@link StandbyReads} sends to replicas, on a standby or on a client. Thread-safe. */
public interface RemoteGroup {

    int id();

    Host host();

    Requests requests();

    /** Returns whether this node now serves the group's state itself. */
    boolean servesState();

    /** Returns the ids of the reachable members that may serve the state, the leader first. */
    List<String> replicas();

    /**
     * Loads a copy of the state, and runs a query on it.
     *
     * @throws java.io.UncheckedIOException if this build cannot load the copy
     */
    <T extends @Nullable Object> T readCopy(byte[] copy, long index, long millis, long nanos, Supplier<T> query);

    /** Returns the exception for a read that no replica has answered in time. */
    MusterException unanswered(ReadOptions options, long seen, String reason);

    /** Returns the exception for a read that needs a copy of the state, and cannot have one. */
    MusterException cannotRun(String why);
}

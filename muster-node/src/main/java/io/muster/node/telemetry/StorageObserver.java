package io.muster.node.telemetry;

/** Receives notifications about snapshots and disk space. It is called on the node's threads and must not block. */
public interface StorageObserver {
    StorageObserver NONE = new StorageObserver() {};

    default void snapshotTaken(int group, long index, long bytes) {}

    default void snapshotFailed(int group, Exception cause) {}

    default void snapshotReceived(int group, long index) {}

    default void diskChanged(boolean low, long freeBytes, long totalBytes) {}
}

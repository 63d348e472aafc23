package io.muster.node.env;

/** Hears of snapshots and disk space on the node's threads. It must not block. */
public interface StorageObserver {
    StorageObserver NONE = new StorageObserver() {};

    default void snapshotTaken(int group, long index, long bytes) {}

    default void snapshotFailed(int group, Exception cause) {}

    default void snapshotReceived(int group, long index) {}

    default void diskChanged(boolean low, long freeBytes, long totalBytes) {}
}

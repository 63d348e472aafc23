package io.muster.node.call;

/** What a caller's thread may know of the batch that its group's leader is collecting. Thread-safe. */
public interface OpenBatch {
    /** Returns whether the event loop will find a queued write without being woken. */
    boolean collects();
}

package io.muster.node.call;

/** A view, for callers' threads, of the batch of writes that the group's leader is collecting. Thread-safe. */
public interface OpenBatch {
    /** Returns whether the event loop will find a queued write without being woken. */
    boolean collects();
}

package io.muster.service.queue.internal;

/** Identifies the work of one queue key in one queue. */
record QueueLane(String queue, String key) {}

package io.muster.service.queue.internal;

/** The work of one key in one queue. */
record QueueLane(String queue, String key) {}

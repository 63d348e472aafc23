package io.muster.service.queue.internal;

/** The work of one key in one queue. */
record Lane(String queue, String key) {}

package io.muster.service.internal.backlog;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.EventPosition;

/** An encoded event, message or start, with the position of the write that has produced it. */
public record Event(EventPosition position, Bytes value) {}

package io.muster.service.internal.coordination;

/** A command of the group {@code muster-locks}. The simple names of all variants are stored and must be distinct. */
public sealed interface CoordinationCommand permits LockCommand, RateCommand, TaskCommand {}

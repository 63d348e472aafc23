/**
 * The durable Raft log: one segmented log for all groups of a node, and the identity file of its data directory.
 *
 * <p><b>Threads.</b> A {@link io.muster.log.LogStore} is confined to the log thread. Only
 * {@link io.muster.log.LogStore#prepare} may run on another thread, and {@link io.muster.log.LogStore#stats} on any.
 * The package has no threads, timers or retries. Never interrupt the log thread: that closes its files.
 *
 * <p><b>Formats.</b> Each format is documented at the class that encodes it: {@code SegmentHeader}, {@code Batch},
 * {@code LocalRecord}, {@code IdentityFile} and {@link io.muster.record.RecordFormat}. The page {@code file-format.md}
 * gives an overview.
 *
 * <p>Files are accessed only through {@link io.muster.log.LogDevice}, and time and randomness are passed in, so the
 * simulator can run this code on a disk that loses and tears writes.
 *
 * <p>This package is internal, except for these types, which are public API: {@link io.muster.log.LogStore},
 * {@link io.muster.log.LogDevice}, {@link io.muster.log.LogOwner}, {@link io.muster.log.LogStats},
 * {@link io.muster.log.FileDevice}, {@link io.muster.log.GroupState}, {@link io.muster.log.LogDamagedException},
 * {@link io.muster.log.LogFailedException}, {@link io.muster.log.LogFullException} and
 * {@link io.muster.log.NoSpaceException}.
 *
 * <p>This package belongs to the node's storage layer.
 */
@NullMarked
package io.muster.log;

import org.jspecify.annotations.NullMarked;

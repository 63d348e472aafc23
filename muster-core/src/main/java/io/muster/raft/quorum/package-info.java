/**
 * Quorum arithmetic, independent of logs, terms and messages.
 *
 * <p>This package is internal: it may change in any version. The unstable scenario kit of {@code muster-testing}
 * exposes {@code Electorate} and {@code VoterSet}.
 */
@NullMarked
package io.muster.raft.quorum;

import org.jspecify.annotations.NullMarked;

/**
 * The built-in workflow engine. Executions and their journals live in the shards, and the leader of a shard replays
 * them.
 *
 * <p>This package is internal: it may change in any release.
 */
@NullMarked
package io.muster.service.workflow.internal.journal;

import org.jspecify.annotations.NullMarked;

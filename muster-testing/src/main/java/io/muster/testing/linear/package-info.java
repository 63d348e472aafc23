/**
 * A linearizability checker for histories of concurrent calls.
 *
 * <p>This package is public API.
 *
 * <p>A test records each call and its outcome with a {@link io.muster.testing.linear.Recorder}.
 * {@link io.muster.testing.linear.Linearizability} then checks the {@link io.muster.testing.linear.History} against a
 * {@link io.muster.testing.linear.Model}, key by key. The package depends only on the JDK, so histories may come from
 * the simulator, real threads, processes behind HTTP, or a file. The recorder is thread-safe; everything else is
 * immutable or confined to the checking thread.
 */
@NullMarked
package io.muster.testing.linear;

import org.jspecify.annotations.NullMarked;

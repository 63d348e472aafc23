/**
 * The clients of a simulated cluster, their retries, and the state machine that their commands change.
 *
 * <p>This package is internal: it may change in any version. {@code Caller} belongs to the unstable scenario kit.
 */
@NullMarked
package io.muster.testing.load;

import org.jspecify.annotations.NullMarked;

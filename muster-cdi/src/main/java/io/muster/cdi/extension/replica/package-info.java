/**
 * Replicated beans as a state machine: command dispatch, state and results.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.cdi.extension.replica;

import org.jspecify.annotations.NullMarked;

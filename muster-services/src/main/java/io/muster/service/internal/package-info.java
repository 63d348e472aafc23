/**
 * What all services are built from. A service is a state machine over {@link io.muster.service.internal.Tables}, which
 * runs no user code, and drivers that compare its state with what runs on this node.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.internal;

import org.jspecify.annotations.NullMarked;

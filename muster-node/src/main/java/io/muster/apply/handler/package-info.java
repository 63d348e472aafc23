/**
 * The boundary between the node and the command handlers of Muster: what a handler can do beyond {@link
 * io.muster.spi.CommandHandler}, and how a wrapper passes that on.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.apply.handler;

import org.jspecify.annotations.NullMarked;

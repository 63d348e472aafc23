/**
 * Discovery of peer addresses. It supplies only addresses and never determines the voters. Its only threads are
 * short-lived ones for lookups.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's transport layer.
 */
@NullMarked
package io.muster.discovery;

import org.jspecify.annotations.NullMarked;

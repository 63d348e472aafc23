/**
 * What each replica of a group can do now. This alone decides which replicas may be copied, may lead, receive reads and
 * count as ready.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.standing;

import org.jspecify.annotations.NullMarked;

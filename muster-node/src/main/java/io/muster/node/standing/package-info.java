/**
 * What each replica of a group can do now. Donors, leadership, the routing of reads and readiness ask only this.
 *
 * <p>This package is internal: it may change in any release. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.standing;

import org.jspecify.annotations.NullMarked;

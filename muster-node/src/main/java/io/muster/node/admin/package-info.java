/**
 * The operations of {@link io.muster.Administration}: members, leaders, groups, shards and the inspection of replicas.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.admin;

import org.jspecify.annotations.NullMarked;

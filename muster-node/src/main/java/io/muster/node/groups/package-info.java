/**
 * Creating, listing and stopping groups.
 *
 * <p>A replicated catalog lists the groups created at run time. Each node reconciles its running groups with it.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.groups;

import org.jspecify.annotations.NullMarked;

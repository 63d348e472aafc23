/**
 * Typed requests between members, on top of {@link io.muster.Requests}. Start at {@link io.muster.question.Question}.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.question;

import org.jspecify.annotations.NullMarked;

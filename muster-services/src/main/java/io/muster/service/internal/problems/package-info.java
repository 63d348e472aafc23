/** The problems of a cluster that need an operator. The dashboard, the CLI, the webhook and the metrics show them. */
@NullMarked
package io.muster.service.internal.problems;

import org.jspecify.annotations.NullMarked;

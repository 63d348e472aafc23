/** Forecasts when a node's bounded tables will be full. */
@NullMarked
package io.muster.service.internal.budgets;

import org.jspecify.annotations.NullMarked;

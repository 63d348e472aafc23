/**
 * The replicated state of the built-in workflow engine: its rows, tables, commands and queries, and what apply does
 * with them.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.workflow.internal.journal.state;

import org.jspecify.annotations.NullMarked;

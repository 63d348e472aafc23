/**
 * Commits the SQL of a step exactly once. The database remembers the outcome of the step, and the log copies it.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.internal.sql;

import org.jspecify.annotations.NullMarked;

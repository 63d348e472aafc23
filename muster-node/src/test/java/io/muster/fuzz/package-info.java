/**
 * The shared parts of the fuzz targets: corpus replay, allocation checks and the run under Jazzer. Each target is in
 * the package that it tests.
 */
@NullMarked
package io.muster.fuzz;

import org.jspecify.annotations.NullMarked;

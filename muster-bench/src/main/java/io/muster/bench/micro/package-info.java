/**
 * JMH benchmarks of the code that each call passes through.
 *
 * <p>This package is internal: it may change in any release.
 */
@NullMarked
package io.muster.bench.micro;

import org.jspecify.annotations.NullMarked;

/**
 * Reads class files to learn what workflow code receives and catches.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.workflow.internal.bytecode;

import org.jspecify.annotations.NullMarked;

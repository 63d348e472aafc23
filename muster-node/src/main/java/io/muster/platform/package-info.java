/**
 * Hides the differences between operating systems, JDK images and runtimes. It uses only the JDK.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's storage layer.
 */
@NullMarked
package io.muster.platform;

import org.jspecify.annotations.NullMarked;

/**
 * Service provider interfaces for state machines, codecs, storage and the runtime. They use JDK and public API types;
 * only {@link io.muster.spi.Storage} also refers to the log and snapshot interfaces.
 *
 * <p>This package is public API.
 *
 * <p>This package belongs to the node's API layer.
 */
@NullMarked
package io.muster.spi;

import org.jspecify.annotations.NullMarked;

/**
 * The operation of the shards that run entities and workflows. Start with {@link
 * io.muster.service.sharding.Sharding}.
 *
 * <p>This package is public API.
 */
@NullMarked
package io.muster.service.sharding;

import org.jspecify.annotations.NullMarked;

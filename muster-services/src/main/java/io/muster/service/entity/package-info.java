/**
 * Entities: objects that are addressed by type and id, and run on one node at a time. Start with {@link
 * io.muster.service.entity.Entities}.
 *
 * <p>This package is public API.
 */
@NullMarked
package io.muster.service.entity;

import org.jspecify.annotations.NullMarked;

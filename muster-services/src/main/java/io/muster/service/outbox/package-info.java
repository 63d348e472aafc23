/**
 * The transactional outbox: calls that take effect if and only if a transaction of the application's database commits.
 *
 * <p>This package is public API.
 */
@NullMarked
package io.muster.service.outbox;

import org.jspecify.annotations.NullMarked;

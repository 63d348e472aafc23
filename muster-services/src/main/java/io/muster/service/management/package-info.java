/**
 * The client of the management API, and the records that the API returns. Start with {@link
 * io.muster.service.management.ManagementClient}.
 *
 * <p>This package is public API.
 */
@NullMarked
package io.muster.service.management;

import org.jspecify.annotations.NullMarked;

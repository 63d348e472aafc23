/**
 * JSON for the management API, its client and the command line, without a library.
 *
 * <p>This package is internal: it may change in any release.
 */
@NullMarked
package io.muster.service.internal.json;

import org.jspecify.annotations.NullMarked;

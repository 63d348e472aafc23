/**
 * Log and snapshot storage in H2 MVStore files. It is a separate module because it is the only part of Muster that
 * depends on a third-party library. It uses only what any custom storage can use.
 *
 * <p>This package is internal, except for these types, which are public API: {@link io.muster.mvstore.MvStorage}.
 */
@NullMarked
package io.muster.mvstore;

import org.jspecify.annotations.NullMarked;

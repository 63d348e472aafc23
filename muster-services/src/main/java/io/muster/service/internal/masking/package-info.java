/**
 * The masking of sensitive values in the texts of failures.
 *
 * <p>This package is internal: it may change in any release.
 */
@NullMarked
package io.muster.service.internal.masking;

import org.jspecify.annotations.NullMarked;

/**
 * Error responses, the management API and client sessions, registered only if Jakarta REST is present.
 *
 * <p>This package is internal: it may change in any version. The exceptions are {@code MusterExceptionMapper},
 * {@code ManagementResource}, {@code SessionFilter} and {@code StatusResource}, which are public API.
 */
@NullMarked
package io.muster.cdi.rest;

import org.jspecify.annotations.NullMarked;

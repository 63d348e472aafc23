/**
 * Scheduled backups, their targets, and downloads. The node itself takes each backup.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.backup.internal;

import org.jspecify.annotations.NullMarked;

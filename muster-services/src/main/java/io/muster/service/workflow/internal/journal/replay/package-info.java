/**
 * Runs workflow code against a journal, and compares each call with the recorded step.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.workflow.internal.journal.replay;

import org.jspecify.annotations.NullMarked;

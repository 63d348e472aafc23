/**
 * What all workflow engines share: registration, codecs, the context, compensation and the callers' handles. An
 * engine implements the ports {@link io.muster.service.workflow.internal.WorkflowEngine} and {@link
 * io.muster.service.workflow.internal.Steps}, which deal in bytes.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.workflow.internal;

import org.jspecify.annotations.NullMarked;

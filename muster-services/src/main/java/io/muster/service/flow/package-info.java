/**
 * What all workflow engines share: registration, codecs, the context, compensation and the callers' handles. An
 * engine implements the ports {@link io.muster.service.flow.WorkflowEngine} and {@link io.muster.service.flow.Steps},
 * which deal in bytes.
 *
 * <p>This package is internal: it may change in any release.
 */
@NullMarked
package io.muster.service.flow;

import org.jspecify.annotations.NullMarked;

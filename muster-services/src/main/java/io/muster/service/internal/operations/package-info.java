/** The declarations of the management operations, which the routes, the client and the command line share. */
@NullMarked
package io.muster.service.internal.operations;

import org.jspecify.annotations.NullMarked;

/** Makes the persistence units of Helidon MP commit together with SQL steps and the outbox. */
@NullMarked
package io.muster.cdi.extension.jpa;

import org.jspecify.annotations.NullMarked;

package io.muster.cdi.extension;

import io.muster.cdi.extension.BeanMethod.Invoker;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;

/**
 * The methods by which a bean carries what its transient fields hold.
 *
 * @param save takes a {@link SnapshotOut}
 * @param load takes a {@link SnapshotIn}
 */
record OwnState(Invoker save, Invoker load) {}

package io.muster.cdi.extension.model;

import io.muster.cdi.extension.model.BeanMethod.Invoker;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;

/**
 * The methods by which a bean carries what its transient fields hold.
 *
 * @param save takes a {@link SnapshotOut}
 * @param load takes a {@link SnapshotIn}
 */
public record SnapshotMethods(Invoker save, Invoker load) {}

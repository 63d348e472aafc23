package io.muster.cdi.extension.model;

import io.muster.cdi.extension.model.BeanMethod.Invoker;
import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;

/**
 * The methods that save and restore a bean's transient fields.
 *
 * @param save takes a {@link SnapshotOut}
 * @param load takes a {@link SnapshotIn}
 */
public record SnapshotMethods(Invoker save, Invoker load) {}

package io.muster.serializer.eclipse;

import org.eclipse.serializer.persistence.binary.types.AbstractBinaryHandlerCustomCollection;
import org.eclipse.serializer.persistence.binary.types.Binary;
import org.eclipse.serializer.persistence.types.PersistenceLoadHandler;
import org.eclipse.serializer.persistence.types.PersistenceReferenceLoader;
import org.eclipse.serializer.persistence.types.PersistenceStoreHandler;
import org.jspecify.annotations.Nullable;

/** Stores an object as a number and a list of references. It is created empty and filled later, so cycles work. */
abstract class PartsHandler<T> extends AbstractBinaryHandlerCustomCollection<T> {
    private static final long PARTS = Long.BYTES;

    PartsHandler(Class<T> type) {
        super(type, SimpleArrayFields(CustomField(long.class, "variant")));
    }

    /** Returns what {@link #empty} must know. */
    abstract long variant(Object instance);

    abstract @Nullable Object[] parts(Object instance);

    abstract Object empty(long variant);

    abstract void fill(Object instance, Object[] parts);

    @Override
    public final void store(Binary data, T instance, long objectId, PersistenceStoreHandler<Binary> handler) {
        data.storeReferences(typeId(), objectId, PARTS, handler, parts(instance));
        data.store_long(0, variant(instance));
    }

    @Override
    @SuppressWarnings("unchecked") // The serializer does not check the class, and a stand-in has another one.
    public final T create(Binary data, PersistenceLoadHandler handler) {
        return (T) empty(data.read_long(0));
    }

    @Override
    public final void updateState(Binary data, T instance, PersistenceLoadHandler handler) {
        Object[] parts = new Object[Math.toIntExact(data.getListElementCountReferences(PARTS))];
        data.collectElementsIntoArray(PARTS, handler, parts);
        fill(instance, parts);
    }

    @Override
    public final void iterateLoadableReferences(Binary data, PersistenceReferenceLoader loader) {
        data.iterateListElementReferences(PARTS, loader);
    }
}

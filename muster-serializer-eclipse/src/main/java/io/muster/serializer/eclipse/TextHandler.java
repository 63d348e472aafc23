package io.muster.serializer.eclipse;

import java.util.function.Function;
import org.eclipse.serializer.persistence.binary.types.AbstractBinaryHandlerCustom;
import org.eclipse.serializer.persistence.binary.types.Binary;
import org.eclipse.serializer.persistence.types.PersistenceLoadHandler;
import org.eclipse.serializer.persistence.types.PersistenceReferenceLoader;
import org.eclipse.serializer.persistence.types.PersistenceStoreHandler;

/** Stores an immutable value as text. */
final class TextHandler<T> extends AbstractBinaryHandlerCustom<T> {
    private final Function<Object, String> printer;
    private final Function<String, Object> parser;

    TextHandler(Class<T> type, Function<Object, String> printer, Function<String, Object> parser) {
        super(type, CustomFields(chars("text")));
        this.printer = printer;
        this.parser = parser;
    }

    @Override
    public void store(Binary data, T instance, long objectId, PersistenceStoreHandler<Binary> handler) {
        data.storeStringSingleValue(typeId(), objectId, printer.apply(instance));
    }

    @Override
    @SuppressWarnings("unchecked") // The parser belongs to the type.
    public T create(Binary data, PersistenceLoadHandler handler) {
        return (T) parser.apply(data.buildString());
    }

    @Override
    public void updateState(Binary data, T instance, PersistenceLoadHandler handler) {}

    @Override
    public void iterateLoadableReferences(Binary data, PersistenceReferenceLoader loader) {}

    @Override
    public boolean hasPersistedReferences() {
        return false;
    }

    @Override
    public boolean hasVaryingPersistedLengthInstances() {
        return true;
    }
}

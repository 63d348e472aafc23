package io.muster.serializer.eclipse;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.eclipse.serializer.SerializerFoundation;
import org.eclipse.serializer.reflect.ClassLoaderProvider;

/** Configures a new serializer for the classes of one graph. */
final class Handlers {
    private static final int FILL_PASSES = 3;

    private final List<Class<?>> classes;
    private final ClassLoader loader;
    private final List<Runnable> fills = new ArrayList<>();

    Handlers(List<Class<?>> classes, ClassLoader loader) {
        this.loader = loader;
        this.classes = classes;
    }

    SerializerFoundation<?> configure(SerializerFoundation<?> foundation) {
        foundation.setClassLoaderProvider(ClassLoaderProvider.New(loader));
        for (Class<?> type : classes) {
            Function<String, Object> parser = JdkTypes.PARSERS.get(type);
            if (parser != null) {
                foundation.registerCustomTypeHandler(new TextHandler<>(type, Object::toString, parser));
            } else if (type.isEnum()) {
                registerEnum(foundation, type);
            } else if (type.isRecord()) {
                foundation.registerCustomTypeHandler(new RecordHandler<>(type));
            } else if (JdkTypes.needsCollectionHandler(type)) {
                foundation.registerCustomTypeHandler(new CollectionHandler<>(type, classes, fills::add));
            }
        }
        return foundation;
    }

    /** Eclipse Serializer would store constants by ordinal, and overwrite their fields when it loads them. */
    private static void registerEnum(SerializerFoundation<?> foundation, Class<?> type) {
        Function<String, Object> parser = name -> Arrays.stream(type.getEnumConstants())
                .filter(constant -> ((Enum<?>) constant).name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the snapshot holds the constant " + name + ", which enum "
                        + type.getName() + " lacks. Add it again"));
        // A constant with a body has a class of its own.
        Arrays.stream(type.getEnumConstants())
                .map(Object::getClass)
                .distinct()
                .forEach(actual -> foundation.registerCustomTypeHandler(
                        new TextHandler<>(actual, constant -> ((Enum<?>) constant).name(), parser)));
    }

    /**
     * Fills the hashed and sorted collections after loading. The innermost come first, because the hash code of a
     * key may depend on a collection inside it.
     */
    void fillCollections() {
        // A shared collection may come after its user, and is complete only in the next pass.
        for (int pass = 0; pass < FILL_PASSES; pass++) {
            fills.reversed().forEach(Runnable::run);
        }
    }
}

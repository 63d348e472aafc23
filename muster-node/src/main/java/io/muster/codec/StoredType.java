package io.muster.codec;

import io.muster.codec.shape.JsonLikeShape;
import java.util.List;
import java.util.SortedMap;

/**
 * One type of a {@link StoredTypes} description. It refers to other types by position, because types may be recursive.
 *
 * @param name the simple name of the class
 * @param elements the element type of a collection, or the key type and the value type of a map
 * @param parts the members of an object or the variants of a sealed type, under each accepted name
 */
record StoredType(Kind kind, String name, List<Integer> elements, SortedMap<String, Part> parts) {

    /** The ways in which values are encoded. Descriptions store the names of the constants. */
    enum Kind {
        /** Bytes whose meaning only a codec or serializer of the application knows. */
        OPAQUE(0),
        SCALAR(0),
        ENUM(0),
        OBJECT(0),
        SEALED(0),
        /** Any value of {@link JsonLikeShape}. */
        JSON(0),
        ARRAY(1),
        /** A collection that can hold equal elements. */
        LIST(1),
        SET(1),
        MAP(2);

        /** The number of element types. */
        final int elements;

        Kind(int elements) {
            this.elements = elements;
        }
    }

    /** A member or variant, with its name in the source code and the position of its type. */
    record Part(String name, int type) {}
}

package io.muster.codec;

import io.muster.codec.shape.ArrayShape;
import io.muster.codec.shape.AtomicShape;
import io.muster.codec.shape.CollectionShape;
import io.muster.codec.shape.EnumShape;
import io.muster.codec.shape.JsonShape;
import io.muster.codec.shape.MapShape;
import io.muster.codec.shape.Members;
import io.muster.codec.shape.ObjectShape;
import io.muster.codec.shape.OptionalShape;
import io.muster.codec.shape.RecordShape;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.StoredNames;
import io.muster.codec.shape.SumShape;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A class whose encoding can change between builds, with the names that it stores.
 *
 * @param type a record, class, enum or sealed type
 * @param members the stored names of its fields, constants or variants. For a class that is stored as JSON, these are
 *     the names at any depth, in lower case and without separators.
 */
public record TypeOutline(Class<?> type, List<String> members) {

    /** Sorts the members. */
    public TypeOutline {
        members = members.stream().sorted().toList();
    }

    /** Returns the outlines of all classes that a value of a shape can contain. */
    static List<TypeOutline> of(Shape<?> shape) {
        List<TypeOutline> found = new ArrayList<>();
        visit(shape, Collections.newSetFromMap(new IdentityHashMap<>()), found);
        return found;
    }

    private static void visit(Shape<?> shape, Set<Shape<?>> seen, List<TypeOutline> found) {
        if (!seen.add(shape)) {
            return;
        }
        List<Shape<?>> parts = new ArrayList<>();
        switch (shape) {
            case RecordShape record -> found.add(of(record.type(), record.members(), parts));
            case ObjectShape object -> found.add(of(object.type(), object.members(), parts));
            case EnumShape<?> constants -> found.add(new TypeOutline(constants.type(), constants.names()));
            case SumShape sum -> {
                Stream<String> names = sum.variants().keySet().stream()
                        .map(variant -> StoredNames.of(variant).stored());
                found.add(new TypeOutline(sum.type(), names.toList()));
                parts.addAll(sum.variants().values());
            }
            case OptionalShape<?> optional -> parts.add(optional.inner());
            case AtomicShape atomic -> parts.add(atomic.inner());
            case ArrayShape array -> parts.add(array.inner());
            case CollectionShape collection -> parts.add(collection.inner());
            case MapShape map -> parts.addAll(List.of(map.key(), map.inner()));
            case JsonShape json ->
                found.add(new TypeOutline(json.members().owner(), json.members().plainNames()));
            default -> {}
        }
        parts.forEach(part -> visit(part, seen, found));
    }

    private static TypeOutline of(Class<?> type, Members members, List<Shape<?>> parts) {
        for (int i = 0; i < members.count(); i++) {
            parts.add(members.member(i).shape());
        }
        return new TypeOutline(type, members.storedNames());
    }
}

package io.muster.codec;

import io.muster.codec.shape.ArrayShape;
import io.muster.codec.shape.AtomicShape;
import io.muster.codec.shape.CollectionShape;
import io.muster.codec.shape.EnumShape;
import io.muster.codec.shape.MapShape;
import io.muster.codec.shape.Members;
import io.muster.codec.shape.ObjectShape;
import io.muster.codec.shape.OptionalShape;
import io.muster.codec.shape.RecordShape;
import io.muster.codec.shape.Scalar;
import io.muster.codec.shape.Scalars;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.StoredNames;
import io.muster.codec.shape.SumShape;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Derives a {@link CommandSchema} from shapes. It visits parts in sorted order, so equal builds get equal schemas. */
final class SchemaBuilder {
    private final List<CommandSchema.Type> types = new ArrayList<>();
    private final IdentityHashMap<Shape<?>, Integer> positions = new IdentityHashMap<>();

    private SchemaBuilder() {
        types.add(new CommandSchema.Type(CommandSchema.OPAQUE, "", 0, new TreeMap<>()));
    }

    static CommandSchema ofValues(Shape<?> shape) {
        SchemaBuilder builder = new SchemaBuilder();
        return new CommandSchema(builder.visit(shape), builder.types);
    }

    static CommandSchema ofCalls(Map<String, ArgumentsCodec> methods, Set<String> dropped) {
        SchemaBuilder builder = new SchemaBuilder();
        SortedMap<String, Integer> calls = new TreeMap<>();
        dropped.forEach(name -> calls.put(name, CommandSchema.DROPPED));
        new TreeMap<>(methods)
                .forEach((name, codec) -> calls.put(name, builder.sequence(CommandSchema.ARGUMENTS, codec.shapes())));
        return new CommandSchema(builder.add(CommandSchema.CALLS, "", 0, calls), builder.types);
    }

    private int visit(Shape<?> shape) {
        Integer known = positions.get(shape);
        if (known != null) {
            return known;
        }
        int position = switch (shape) {
            case RecordShape record -> object(shape, record.members());
            case ObjectShape object -> object(shape, object.members());
            case SumShape sum -> sum(sum);
            case EnumShape<?> constants -> constants(constants);
            case OptionalShape<?> optional -> visit(optional.inner());
            case AtomicShape atomic -> visit(atomic.inner());
            case ArrayShape array -> sequence(CommandSchema.LIST, List.of(array.inner()));
            case CollectionShape collection -> sequence(CommandSchema.LIST, List.of(collection.inner()));
            case MapShape map -> sequence(CommandSchema.MAP, List.of(map.key(), map.inner()));
            case Scalar<?> scalar -> add(CommandSchema.SCALAR, Scalars.nameOf(scalar), 0, new TreeMap<>());
            default -> CommandSchema.OPAQUE;
        };
        positions.put(shape, position);
        return position;
    }

    private int add(int kind, String name, int members, SortedMap<String, Integer> parts) {
        types.add(new CommandSchema.Type(kind, name, members, parts));
        return types.size() - 1;
    }

    private int sequence(int kind, List<? extends Shape<?>> shapes) {
        SortedMap<String, Integer> parts = new TreeMap<>();
        for (Shape<?> shape : shapes) {
            parts.put(Integer.toString(parts.size()), visit(shape));
        }
        return add(kind, "", 0, parts);
    }

    private int constants(EnumShape<?> shape) {
        SortedMap<String, Integer> parts = new TreeMap<>();
        shape.acceptedNames().forEach(name -> parts.put(name, CommandSchema.OPAQUE));
        return add(CommandSchema.ENUM, shape.type().getSimpleName(), 0, parts);
    }

    private int object(Shape<?> shape, Members members) {
        SortedMap<String, Shape<?>> shapes = new TreeMap<>();
        for (int i = 0; i < members.count(); i++) {
            Members.Member member = members.member(i);
            member.names().accepted().forEach(name -> shapes.put(name, member.shape()));
        }
        SortedMap<String, Integer> parts = new TreeMap<>();
        members.dropped().forEach(name -> parts.put(name, CommandSchema.DROPPED));
        return complete(shape, add(CommandSchema.OBJECT, members.owner(), members.count(), parts), shapes);
    }

    private int sum(SumShape sum) {
        SortedMap<String, Shape<?>> shapes = new TreeMap<>();
        sum.variants()
                .forEach((type, shape) -> StoredNames.of(type).accepted().forEach(name -> shapes.put(name, shape)));
        return complete(sum, add(CommandSchema.SUM, sum.name(), 0, new TreeMap<>()), shapes);
    }

    /** Adds the parts of a type after its position is known, because they may refer to it. */
    private int complete(Shape<?> shape, int position, SortedMap<String, Shape<?>> shapes) {
        positions.put(shape, position);
        shapes.forEach((name, part) -> types.get(position).parts().put(name, visit(part)));
        return position;
    }
}

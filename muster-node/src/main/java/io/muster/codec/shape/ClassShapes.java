package io.muster.codec.shape;

import io.muster.Sensitive;
import io.muster.codec.type.CodecProblem;
import io.muster.codec.type.MemberAccess;
import io.muster.codec.type.RemovedMembers;
import io.muster.codec.type.Resolved;
import io.muster.codec.type.SignaturePath;
import io.muster.codec.type.UnsupportedTypes;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@link ShapeBuilder} that builds shapes for application classes: records, sealed types and plain classes.
 */
final class ClassShapes {
    private final ShapeBuilder builder;

    ClassShapes(ShapeBuilder builder) {
        this.builder = builder;
    }

    Shape<?> ofRecord(Resolved type, SignaturePath place) {
        Class<?> raw = type.raw();
        RecordShape shape = new RecordShape(raw, builder.subclasses());
        builder.share(type, shape);
        List<Members.Member> members = new ArrayList<>();
        RecordComponent[] components = raw.getRecordComponents();
        try {
            for (RecordComponent component : components) {
                String path = place.into(raw.getSimpleName() + "." + component.getName(), "")
                        .path();
                Shape<Object> inner = argument(component, component.getGenericType(), type, path);
                members.add(new Members.Member(
                                StoredNames.of(component.getName(), component),
                                MemberAccess.getter(component.getAccessor()),
                                null,
                                inner)
                        .sensitiveIf(component.isAnnotationPresent(Sensitive.class))
                        .withField(
                                Shape.isContainer(inner)
                                        ? MemberAccess.getter(raw.getDeclaredField(component.getName()))
                                        : null));
            }
            checkNames(raw, members, place);
            Class<?>[] parameters =
                    Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
            shape.complete(members, MemberAccess.factory(raw.getDeclaredConstructor(parameters)));
        } catch (InaccessibleObjectException e) {
            return closed(raw, place);
        } catch (NoSuchMethodException | NoSuchFieldException e) {
            return builder.problem(
                    CodecProblem.Kind.NO_CONSTRUCTOR, place, "the record has no canonical constructor", "Recompile it");
        }
        return shape;
    }

    /** Returns the shape (encoder and decoder) of a member that is restored through a constructor argument. */
    private Shape<Object> argument(AnnotatedElement member, Type type, Resolved owner, String path) {
        Shape<Object> json = builder.jsonShape(member, type, owner, path);
        return json != null ? json : builder.shape(type, owner, path);
    }

    private boolean needsArguments(Resolved type, SignaturePath place) {
        return lacksPlainConstructor(type.raw()) && byBuilder(type, place) == null;
    }

    /** Returns the factory of a class that can be created only from its builder, or null for any other class. */
    private MemberAccess.@Nullable Factory byBuilder(Resolved type, SignaturePath place) {
        if (!lacksPlainConstructor(type.raw())) {
            return null;
        }
        // Use a throwaway ShapeBuilder, because the caller reports the problems of the fields.
        List<Field> fields =
                OwnedField.of(
                                type,
                                place,
                                _ -> true,
                                ShapeCache.of(List.of()).original().builder())
                        .stream()
                        .map(OwnedField::field)
                        .toList();
        try {
            return MatchingConstructor.find(type.raw(), fields) == null ? BlankInstances.ofBuilder(type.raw()) : null;
        } catch (InaccessibleObjectException reportedByTheCaller) {
            return null;
        }
    }

    private boolean lacksPlainConstructor(Class<?> raw) {
        return builder.allTypes()
                && (raw.getEnclosingClass() == null || Modifier.isStatic(raw.getModifiers()))
                && Stream.of(raw.getDeclaredConstructors())
                        .allMatch(constructor -> constructor.getParameterCount() > 0);
    }

    /**
     * Finishes building the codec of a class that is decoded like a record, through a constructor that takes all its
     * fields.
     */
    private Shape<Object> construct(Resolved type, SignaturePath place, RecordShape shape) {
        Class<?> raw = type.raw();
        List<OwnedField> owned = new ArrayList<>(OwnedField.of(type, place, _ -> true, builder));
        MatchingConstructor match = MatchingConstructor.find(
                raw, owned.stream().map(OwnedField::field).toList());
        owned.sort(Comparator.comparing(
                each -> StoredNames.of(each.field().getName(), each.field()).stored()));
        try {
            List<Members.Member> members = new ArrayList<>();
            for (OwnedField each : owned) {
                Field field = each.field();
                Shape<Object> source = ReplayableField.shape(field);
                Shape<Object> inner = source != null
                        ? source
                        : argument(
                                field,
                                field.getGenericType(),
                                each.owner(),
                                each.place(place).path());
                members.add(new Members.Member(
                                StoredNames.of(field.getName(), field),
                                MemberAccess.getter(field),
                                MemberAccess.setter(field),
                                inner)
                        .sensitiveIf(
                                match == null ? field.isAnnotationPresent(Sensitive.class) : match.isSensitive(field)));
            }
            MemberAccess.Factory blank = builder.isOwn(raw) ? BlankInstances.withoutConstructor(raw) : null;
            shape.allowBlank(blank);
            if (match == null && (blank == null || BlankInstances.needsConstructor(raw))) {
                return builder.problem(
                        CodecProblem.Kind.NO_CONSTRUCTOR,
                        place,
                        raw.getSimpleName()
                                + " has no constructor without parameters, and none that takes exactly its fields",
                        "Add one without parameters (it may be private) that initializes the transient fields and the"
                                + " collections, make it a record, or " + UnsupportedTypes.ALTERNATIVES);
            }
            checkDistinct(raw, members, place);
            checkNames(raw, members, place);
            List<Field> fields = owned.stream().map(OwnedField::field).toList();
            shape.complete(
                    members,
                    match != null
                            ? match.factory(fields)
                            : values -> shape.members()
                                    .set(Objects.requireNonNull(blank).make(), values),
                    fields);
            if (!fields.stream().allMatch(field -> Modifier.isFinal(field.getModifiers()))) {
                shape.beMutable();
            }
        } catch (InaccessibleObjectException e) {
            return closed(raw, place);
        }
        return shape;
    }

    Shape<?> ofObject(Resolved type, SignaturePath place) {
        if (needsArguments(type, place)) {
            RecordShape shape = new RecordShape(type.raw(), builder.subclasses());
            builder.share(type, shape);
            return construct(type, place, shape);
        }
        ObjectShape shape = new ObjectShape(type.raw(), builder.subclasses());
        builder.share(type, shape);
        return fill(type, place, shape);
    }

    private Shape<Object> fill(Resolved type, SignaturePath place, ObjectShape shape) {
        Class<?> raw = type.raw();
        MemberAccess.Factory factory = byBuilder(type, place);
        try {
            factory = factory == null ? MemberAccess.factory(raw.getDeclaredConstructor()) : factory;
        } catch (InaccessibleObjectException e) {
            return closed(raw, place);
        } catch (NoSuchMethodException e) {
            boolean inner = raw.getEnclosingClass() != null && !Modifier.isStatic(raw.getModifiers());
            return builder.problem(
                    CodecProblem.Kind.NO_CONSTRUCTOR,
                    place,
                    raw.getSimpleName() + (inner ? " is an inner class" : " has no constructor without parameters"),
                    inner ? "Make it static" : "Add one (it may be private), or make it a record");
        }
        try {
            List<Members.Member> members = new ArrayList<>();
            boolean allFinal = true;
            for (OwnedField owned : OwnedField.of(type, place, _ -> true, builder)) {
                Field field = owned.field();
                allFinal &= Modifier.isFinal(field.getModifiers());
                members.add(new Members.Member(
                                StoredNames.of(field.getName(), field),
                                MemberAccess.getter(field),
                                MemberAccess.setter(field),
                                owned.shape(builder, place))
                        .sensitiveIf(field.isAnnotationPresent(Sensitive.class)));
            }
            // Reflection returns fields in no defined order.
            members.sort(Comparator.comparing(Members.Member::name));
            checkDistinct(raw, members, place);
            checkNames(raw, members, place);
            members.sort(Comparator.comparing(member -> member.names().stored()));
            shape.complete(members, factory, allFinal);
        } catch (InaccessibleObjectException e) {
            return closed(raw, place);
        }
        return shape;
    }

    /** Reports fields that have the same name as a superclass field. The members must be sorted by name. */
    private void checkDistinct(Class<?> raw, List<Members.Member> members, SignaturePath place) {
        for (int i = 1; i < members.size(); i++) {
            if (members.get(i).name().equals(members.get(i - 1).name())) {
                builder.problem(
                        CodecProblem.Kind.DUPLICATE_SIMPLE_NAME,
                        place,
                        "two fields " + members.get(i).name() + " in " + raw.getSimpleName() + " and its superclasses",
                        "Rename the newer one");
            }
        }
    }

    private void checkNames(Class<?> raw, List<Members.Member> members, SignaturePath place) {
        StoredNames.check(
                members.stream().map(Members.Member::names).toList(), RemovedMembers.droppedBy(raw), builder, place);
    }

    private Shape<Object> closed(Class<?> raw, SignaturePath place) {
        String open = "Add 'opens " + raw.getPackageName() + "' to the module-info of " + raw.getModule();
        return builder.problem(
                CodecProblem.Kind.NOT_ENCODABLE, place, raw.getSimpleName() + " is closed to reflection", open);
    }

    Shape<?> ofSealed(Resolved type, SignaturePath place) {
        SumShape shape = new SumShape(type.raw());
        builder.share(type, shape);
        Map<Class<?>, Shape<Object>> variants = new LinkedHashMap<>();
        collect(type, place, variants);
        Map<String, Class<?>> names = new HashMap<>();
        for (Class<?> variant : variants.keySet()) {
            Class<?> other = names.putIfAbsent(variant.getSimpleName(), variant);
            if (other != null) {
                builder.problem(
                        CodecProblem.Kind.DUPLICATE_SIMPLE_NAME,
                        place,
                        variant.getName() + " and " + other.getName() + " have the same simple name",
                        "Rename the newer one: the encoding identifies them by name");
            }
        }
        StoredNames.check(variants.keySet().stream().map(StoredNames::of).toList(), Set.of(), builder, place);
        shape.complete(variants);
        return shape;
    }

    private void collect(Resolved parent, SignaturePath place, Map<Class<?>, Shape<Object>> variants) {
        if (!Modifier.isAbstract(parent.raw().getModifiers())) {
            // Do not register this shape with the builder: other references to the type mean all its variants.
            variants.put(
                    parent.raw(),
                    needsArguments(parent, place)
                            ? construct(parent, place, new RecordShape(parent.raw(), builder.subclasses()))
                            : fill(parent, place, new ObjectShape(parent.raw(), builder.subclasses())));
        }
        for (Class<?> permitted : builder.subtypes(parent.raw(), place)) {
            if (variants.containsKey(permitted)) {
                continue;
            }
            try {
                Resolved resolved = parent.permitted(permitted);
                SignaturePath at = place.into(parent.raw().getSimpleName(), resolved.toString());
                if (permitted.isSealed() && !permitted.isEnum()) {
                    collect(resolved, at, variants);
                } else {
                    variants.put(permitted, builder.shape(resolved, at));
                }
            } catch (Resolved.OpenTypeException e) {
                builder.problem(
                        CodecProblem.Kind.OPEN_TYPE,
                        place,
                        permitted.getSimpleName() + ": " + e.getMessage(),
                        "Bind its type variables through its supertype");
            }
        }
    }
}

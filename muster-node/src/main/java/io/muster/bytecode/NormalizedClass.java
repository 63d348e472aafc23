package io.muster.bytecode;

import io.muster.bytecode.ClassFile.Use;
import java.io.IOException;
import java.lang.classfile.Annotation;
import java.lang.classfile.AnnotationElement;
import java.lang.classfile.AnnotationValue;
import java.lang.classfile.Attribute;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.ClassModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeAnnotation;
import java.lang.classfile.TypeAnnotation.FormalParameterTarget;
import java.lang.classfile.TypeAnnotation.SupertypeTarget;
import java.lang.classfile.TypeAnnotation.ThrowsTarget;
import java.lang.classfile.TypeAnnotation.TypeParameterBoundTarget;
import java.lang.classfile.TypeAnnotation.TypeParameterTarget;
import java.lang.classfile.attribute.AnnotationDefaultAttribute;
import java.lang.classfile.attribute.ConstantValueAttribute;
import java.lang.classfile.attribute.ExceptionsAttribute;
import java.lang.classfile.attribute.MethodParameterInfo;
import java.lang.classfile.attribute.MethodParametersAttribute;
import java.lang.classfile.attribute.PermittedSubclassesAttribute;
import java.lang.classfile.attribute.RecordAttribute;
import java.lang.classfile.attribute.RecordComponentInfo;
import java.lang.classfile.attribute.RuntimeVisibleAnnotationsAttribute;
import java.lang.classfile.attribute.RuntimeVisibleParameterAnnotationsAttribute;
import java.lang.classfile.attribute.RuntimeVisibleTypeAnnotationsAttribute;
import java.lang.classfile.attribute.SignatureAttribute;
import java.lang.classfile.constantpool.AnnotationConstantValueEntry;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.DoubleEntry;
import java.lang.classfile.constantpool.DynamicConstantPoolEntry;
import java.lang.classfile.constantpool.FloatEntry;
import java.lang.classfile.constantpool.IntegerEntry;
import java.lang.classfile.constantpool.LongEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.constantpool.MethodTypeEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.StringEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.LookupSwitchInstruction;
import java.lang.classfile.instruction.NewMultiArrayInstruction;
import java.lang.classfile.instruction.TableSwitchInstruction;
import java.lang.reflect.AccessFlag;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A class file that is divided into its declaration and its methods. The hash of a part does not depend on debug
 * information, on the order of the constant pool, or on the names of lambdas. A lambda belongs to the method that
 * creates it. An instance does not change after its construction.
 */
final class NormalizedClass {
    private static final Pattern TYPE_IN_SIGNATURE = Pattern.compile("L([^;<>():.\\[]+)[;<]");

    private final ClassFile file;
    private final String className;
    /** The lambdas by name and descriptor. A lambda is absent while it is being read. */
    private final Map<String, MethodModel> lambdas = new HashMap<>();

    private final Map<String, Part> methods = new TreeMap<>();
    private final Part declaration = new Part();

    /** The hash of a part, and what the part names. Classes have their internal names. */
    static final class Part {
        final Set<String> types = new LinkedHashSet<>();
        final Set<String> strings = new HashSet<>();
        final Set<Use> members = new LinkedHashSet<>();

        /** The code of the method and of its lambdas. */
        final List<MethodBody> bodies = new ArrayList<>();

        long hash;

        /** Returns the fields or methods that the instructions with some opcodes name. */
        List<Use> uses(Opcode... opcodes) {
            List<Opcode> wanted = List.of(opcodes);
            return bodies.stream()
                    .flatMap(body -> body.instructions().stream())
                    .filter(instruction -> wanted.contains(instruction.opcode()))
                    .map(MethodBody.Instruction::use)
                    .filter(Objects::nonNull)
                    .distinct()
                    .toList();
        }

        private void add(long number) {
            hash = Hashes.of("", hash + number);
        }

        private void add(String text) {
            hash = Hashes.of(text, hash);
        }

        /** Adds the size of a list, and returns the list. */
        private <T> List<T> counted(List<T> list) {
            add(list.size());
            return list;
        }

        private void addSignature(Utf8Entry signature) {
            addSignature(signature.stringValue());
        }

        private void addSignature(String signature) {
            add(signature);
            TYPE_IN_SIGNATURE.matcher(signature).results().forEach(type -> types.add(type.group(1)));
        }
    }

    private NormalizedClass(ClassFile file) throws IOException {
        this.file = file;
        ClassModel model = file.model();
        declaration.add(model.flags().flagsMask());
        className = model.thisClass().asInternalName();
        declaration.add(className);
        constant(model.superclass().orElse(null), declaration);
        constants(declaration.counted(model.interfaces()), declaration);
        for (FieldModel field : model.fields()) {
            declaration.add(field.flags().flagsMask());
            field(field.fieldName(), field.fieldType(), field, declaration);
        }
        Map<String, MethodModel> named = new HashMap<>();
        for (MethodModel method : model.methods()) {
            String name = ClassFile.signature(method);
            boolean isLambda = method.flags().has(AccessFlag.SYNTHETIC) && name.startsWith("lambda$");
            (isLambda ? lambdas : named).put(name, method);
        }
        attributes(model, declaration);
        for (Map.Entry<String, MethodModel> method : named.entrySet()) {
            Part part = new Part();
            part.add(className + "." + method.getKey());
            method(method.getValue(), part);
            methods.put(method.getKey(), part);
        }
    }

    /**
     * Reads a loaded class.
     *
     * @throws IOException if it has no class file, or the file cannot be understood
     */
    static NormalizedClass of(Class<?> type) throws IOException {
        try {
            return new NormalizedClass(ClassFile.of(type));
        } catch (IllegalArgumentException | IndexOutOfBoundsException | ClassCastException e) {
            throw new IOException("the class file of " + type.getName() + " has an unsupported format", e);
        }
    }

    /** Returns everything but the methods: supertypes, fields, constants and annotations. */
    Part declaration() {
        return declaration;
    }

    /** Returns the methods, constructors and the static initializer by name and descriptor. */
    Map<String, Part> methods() {
        return methods;
    }

    private void field(Utf8Entry name, Utf8Entry type, AttributedElement field, Part part) throws IOException {
        part.add(name.stringValue());
        part.addSignature(type);
        attributes(field, part);
    }

    private void method(MethodModel method, Part part) throws IOException {
        String name = ClassFile.signature(method);
        part.add(method.flags().flagsMask());
        part.addSignature(method.methodType());
        if (!name.startsWith("lambda$")) {
            attributes(method, part);
        }
        if (file.methods().contains(name)) {
            code(file.decoded(name), part);
        }
    }

    /** Hashes positions as instruction numbers, because the size of {@code ldc} depends on the constant pool. */
    private void code(DecodedMethod code, Part part) throws IOException {
        MethodBody body = code.body();
        part.bodies.add(body);
        for (int i = 0; i < body.instructions().size(); i++) {
            Instruction instruction = code.parsed(i);
            ByteBuffer bytes = code.bytes(i);
            int opcode = bytes.get() & 0xff;
            part.add(instruction.opcode() == Opcode.LDC_W ? Opcode.LDC.bytecode() : opcode);
            part.add(body.instructions().get(i).successors().toString());
            PoolEntry entry = DecodedMethod.entry(instruction);
            if (entry != null) {
                constant(entry, part);
            }
            switch (instruction) {
                case NewMultiArrayInstruction array -> part.add((byte) array.dimensions());
                case TableSwitchInstruction table -> part.add(table.lowValue());
                case LookupSwitchInstruction lookup -> lookup.cases().forEach(each -> part.add(each.caseValue()));
                case BranchInstruction _ -> {}
                default -> {
                    while (entry == null && bytes.hasRemaining()) {
                        part.add(bytes.get());
                    }
                }
            }
        }
        for (MethodBody.Handler handler : body.handlers()) {
            part.addSignature(
                    handler.start() + " " + handler.end() + " " + handler.target() + "L" + handler.caught() + ";");
        }
    }

    /** Hashes the value of a constant instead of its index. */
    private void constant(@Nullable PoolEntry entry, Part part) throws IOException {
        part.add(entry == null ? 0 : entry.tag());
        switch (entry) {
            case AnnotationConstantValueEntry plain -> value(plain, part);
            case StringEntry text -> value(text.utf8(), part);
            case ClassEntry type -> part.addSignature(ClassFile.Descriptor.ofClass(type.asInternalName()));
            case MemberRefEntry member -> member(member, part);
            case MethodHandleEntry handle -> {
                part.add(handle.kind());
                constant(handle.reference(), part);
            }
            case MethodTypeEntry type -> part.addSignature(type.descriptor());
            case DynamicConstantPoolEntry site -> callSite(site, part);
            case null, default -> {}
        }
    }

    private static void value(AnnotationConstantValueEntry entry, Part part) {
        switch (entry) {
            case Utf8Entry text -> {
                part.add(text.stringValue());
                part.strings.add(text.stringValue());
            }
            case IntegerEntry number -> part.add(number.intValue());
            case FloatEntry number -> part.add(Float.floatToRawIntBits(number.floatValue()));
            case LongEntry number -> part.add(number.longValue());
            case DoubleEntry number -> part.add(Double.doubleToRawLongBits(number.doubleValue()));
        }
    }

    private void member(MemberRefEntry entry, Part part) throws IOException {
        Use member = Use.of(Opcode.NOP, entry);
        MethodModel lambda = member.owner().equals(className) ? lambdas.remove(member.method()) : null;
        if (lambda != null) {
            method(lambda, part);
            lambdas.put(member.method(), lambda);
        } else {
            constant(entry.owner(), part);
            part.add(member.name());
            part.addSignature(member.descriptor());
            part.members.add(member);
        }
    }

    private void callSite(DynamicConstantPoolEntry site, Part part) throws IOException {
        part.add(site.name().stringValue());
        part.addSignature(site.type());
        // Use a separate part: the JVM calls the bootstrap method, so its Lookup parameter is no sign of reflection.
        Part bootstrap = new Part();
        constant(site.bootstrap().bootstrapMethod(), bootstrap);
        part.add(bootstrap.hash);
        bootstrap.members.forEach(method -> part.types.add(method.owner()));
        constants(site.bootstrap().arguments(), part);
    }

    private void constants(List<? extends PoolEntry> entries, Part part) throws IOException {
        for (PoolEntry entry : entries) {
            constant(entry, part);
        }
    }

    /**
     * Hashes the attributes that reflection shows, except the lists of nested classes, which change with unrelated
     * methods.
     */
    private void attributes(AttributedElement element, Part part) throws IOException {
        for (Attribute<?> attribute : element.attributes()) {
            switch (attribute) {
                case ConstantValueAttribute value -> constant(value.constant(), part);
                case SignatureAttribute generic -> part.addSignature(generic.signature());
                case ExceptionsAttribute thrown -> constants(part.counted(thrown.exceptions()), part);
                case PermittedSubclassesAttribute all -> constants(part.counted(all.permittedSubclasses()), part);
                case AnnotationDefaultAttribute value -> annotationValue(value.defaultValue(), part);
                case RuntimeVisibleAnnotationsAttribute all -> annotations(all.annotations(), part);
                case RuntimeVisibleTypeAnnotationsAttribute all ->
                    part.counted(all.annotations()).forEach(each -> typeAnnotation(each, part));
                case RuntimeVisibleParameterAnnotationsAttribute all ->
                    all.parameterAnnotations().forEach(each -> annotations(each, part));
                case MethodParametersAttribute all -> {
                    for (MethodParameterInfo parameter : all.parameters()) {
                        constant(parameter.name().orElse(null), part);
                    }
                }
                case RecordAttribute all -> {
                    for (RecordComponentInfo component : part.counted(all.components())) {
                        field(component.name(), component.descriptor(), component, part);
                    }
                }
                default -> {}
            }
        }
    }

    private static void annotations(List<Annotation> annotations, Part part) {
        part.counted(annotations).forEach(each -> annotation(each, part));
    }

    /** Hashes the target and the path of an annotation outside code as the signed bytes of JVMS 4.7.20. */
    private static void typeAnnotation(TypeAnnotation annotation, Part part) {
        part.add(annotation.targetInfo().targetType().targetTypeValue());
        List<Integer> target = switch (annotation.targetInfo()) {
            case TypeParameterTarget at -> List.of(at.typeParameterIndex());
            case FormalParameterTarget at -> List.of(at.formalParameterIndex());
            case SupertypeTarget at -> List.of(at.supertypeIndex() >> 8, at.supertypeIndex());
            case ThrowsTarget at -> List.of(at.throwsTargetIndex() >> 8, at.throwsTargetIndex());
            case TypeParameterBoundTarget at -> List.of(at.typeParameterIndex(), at.boundIndex());
            default -> List.of();
        };
        target.forEach(each -> part.add(each.byteValue()));
        part.add((byte) annotation.targetPath().size());
        for (TypeAnnotation.TypePathComponent step : annotation.targetPath()) {
            part.add(step.typePathKind().tag());
            part.add((byte) step.typeArgumentIndex());
        }
        annotation(annotation.annotation(), part);
    }

    private static void annotation(Annotation annotation, Part part) {
        part.addSignature(annotation.className());
        for (AnnotationElement element : part.counted(annotation.elements())) {
            part.add(element.name().stringValue());
            annotationValue(element.value(), part);
        }
    }

    private static void annotationValue(AnnotationValue value, Part part) {
        part.add(value.tag());
        switch (value) {
            case AnnotationValue.OfClass type -> part.addSignature(type.className());
            case AnnotationValue.OfEnum named ->
                part.addSignature(
                        named.className().stringValue() + named.constantName().stringValue());
            case AnnotationValue.OfAnnotation nested -> annotation(nested.annotation(), part);
            case AnnotationValue.OfArray all -> part.counted(all.values()).forEach(each -> annotationValue(each, part));
            case AnnotationValue.OfConstant plain -> {
                part.add(plain.constant().tag());
                value(plain.constant(), part);
            }
        }
    }
}

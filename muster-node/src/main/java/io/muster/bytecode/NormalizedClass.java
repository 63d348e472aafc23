package io.muster.bytecode;

import io.muster.bytecode.ClassFile.Use;
import java.io.IOException;
import java.nio.BufferUnderflowException;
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

/**
 * A class file that is divided into its declaration and its methods. The hash of a part does not depend on debug
 * information, on the order of the constant pool, or on the names of lambdas. A lambda belongs to the method that
 * creates it. An instance does not change after its construction.
 */
final class NormalizedClass {
    private static final Pattern TYPE_IN_SIGNATURE = Pattern.compile("L([^;<>():.\\[]+)[;<]");
    private static final int SYNTHETIC = 0x1000;

    private final ClassFile file;
    private final String className;
    /** The offset of each lambda by name and descriptor. A lambda is absent while it is being read. */
    private final Map<String, Integer> lambdas = new HashMap<>();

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
        List<Use> uses(Integer... opcodes) {
            List<Integer> wanted = List.of(opcodes);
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

        private void addSignature(String signature) {
            add(signature);
            TYPE_IN_SIGNATURE.matcher(signature).results().forEach(type -> types.add(type.group(1)));
        }
    }

    private NormalizedClass(ClassFile file) throws IOException {
        this.file = file;
        ByteBuffer in = file.declaration();
        declaration.add(in.getChar());
        className = file.text(in.getChar());
        declaration.add(className);
        constant(in.getChar(), declaration);
        constants(in, declaration);
        for (int left = in.getChar(); left > 0; left--) {
            declaration.add(in.getChar());
            field(in, declaration);
        }
        Map<String, Integer> named = new HashMap<>();
        for (int left = in.getChar(); left > 0; left--) {
            int start = in.position();
            boolean synthetic = (in.getChar() & SYNTHETIC) != 0;
            String method = file.utf8(in.getChar()) + file.utf8(in.getChar());
            (synthetic && method.startsWith("lambda$") ? lambdas : named).put(method, start);
            for (int attributes = in.getChar(); attributes > 0; attributes--) {
                in.position(in.position() + 6 + in.getInt(in.position() + 2));
            }
        }
        attributes(in, declaration);
        for (Map.Entry<String, Integer> method : named.entrySet()) {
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
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException e) {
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

    private void field(ByteBuffer in, Part part) throws IOException {
        part.add(file.utf8(in.getChar()));
        part.addSignature(file.utf8(in.getChar()));
        attributes(in, part);
    }

    private void method(int offset, Part part) throws IOException {
        ByteBuffer in = file.declaration().position(offset);
        part.add(in.getChar());
        String name = file.utf8(in.getChar());
        String descriptor = file.utf8(in.getChar());
        part.addSignature(descriptor);
        if (!name.startsWith("lambda$")) {
            attributes(in, part);
        }
        if (file.methods().contains(name + descriptor)) {
            code(name + descriptor, in, part);
        }
    }

    /** Hashes positions as instruction numbers, because the size of {@code ldc} depends on the constant pool. */
    private void code(String method, ByteBuffer in, Part part) throws IOException {
        MethodBody body = file.body(method);
        part.bodies.add(body);
        List<Integer> offsets = file.offsets(method);
        for (int i = 0; i < offsets.size() - 1; i++) {
            int at = offsets.get(i);
            int end = offsets.get(i + 1);
            int opcode = in.get(at) & 0xff;
            part.add(opcode == Opcodes.LDC_W ? Opcodes.LDC : opcode);
            part.add(body.instructions().get(i).successors().toString());
            int padded = at + 4 - ((at - offsets.getFirst()) & 3);
            switch (opcode) {
                case Opcodes.LDC -> constant(in.get(at + 1) & 0xff, part);
                case Opcodes.LDC_W,
                        Opcodes.LDC2_W,
                        Opcodes.GETSTATIC,
                        Opcodes.PUTSTATIC,
                        Opcodes.GETFIELD,
                        Opcodes.PUTFIELD,
                        Opcodes.INVOKEVIRTUAL,
                        Opcodes.INVOKESPECIAL,
                        Opcodes.INVOKESTATIC,
                        Opcodes.INVOKEINTERFACE,
                        Opcodes.INVOKEDYNAMIC,
                        Opcodes.NEW,
                        Opcodes.ANEWARRAY,
                        Opcodes.CHECKCAST,
                        Opcodes.INSTANCEOF,
                        Opcodes.MULTIANEWARRAY -> {
                    constant(in.getChar(at + 1), part);
                    if (opcode == Opcodes.MULTIANEWARRAY) {
                        part.add(in.get(at + 3));
                    }
                }
                case Opcodes.TABLESWITCH -> part.add(in.getInt(padded + 4));
                case Opcodes.LOOKUPSWITCH -> {
                    for (int key = padded + 8; key < end; key += 8) {
                        part.add(in.getInt(key));
                    }
                }
                default -> {
                    boolean jump = (opcode >= Opcodes.IFEQ && opcode <= Opcodes.GOTO)
                            || (opcode >= Opcodes.IFNULL && opcode <= Opcodes.GOTO_W);
                    for (int operand = at + 1; operand < end && !jump; operand++) {
                        part.add(in.get(operand));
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
    private void constant(int index, Part part) throws IOException {
        int tag = file.tag(index);
        ByteBuffer value = file.declaration().position(file.offset(index));
        part.add(tag);
        switch (tag) {
            case ClassFile.UTF8, ClassFile.STRING -> {
                String text = tag == ClassFile.UTF8 ? file.utf8(index) : file.text(index);
                part.add(text);
                part.strings.add(text);
            }
            case ClassFile.INTEGER, ClassFile.FLOAT -> part.add(value.getInt());
            case ClassFile.LONG, ClassFile.DOUBLE -> part.add(value.getLong());
            case ClassFile.CLASS -> {
                String name = file.text(index);
                part.addSignature(name.startsWith("[") ? name : "L" + name + ";");
            }
            case ClassFile.FIELD_REF, ClassFile.METHOD_REF, ClassFile.INTERFACE_METHOD_REF ->
                member(index, value.getChar(), part);
            case ClassFile.METHOD_HANDLE -> {
                part.add(value.get());
                constant(value.getChar(), part);
            }
            case ClassFile.METHOD_TYPE -> part.addSignature(file.text(index));
            case ClassFile.DYNAMIC, ClassFile.CALL_SITE -> callSite(index, value.getChar(value.position() + 2), part);
            default -> {}
        }
    }

    private void member(int index, int owner, Part part) throws IOException {
        Use member = file.reference(0, index);
        Integer lambda = member.owner().equals(className) ? lambdas.remove(member.method()) : null;
        if (lambda != null) {
            method(lambda, part);
            lambdas.put(member.method(), lambda);
        } else {
            constant(owner, part);
            part.add(member.name());
            part.addSignature(member.descriptor());
            part.members.add(member);
        }
    }

    private void callSite(int index, int nameAndType, Part part) throws IOException {
        ByteBuffer names = file.declaration().position(file.offset(nameAndType));
        part.add(file.utf8(names.getChar()));
        part.addSignature(file.utf8(names.getChar()));
        // Use a separate part: the JVM calls the bootstrap method, so its Lookup parameter is no sign of reflection.
        Part bootstrap = new Part();
        constant(file.bootstrapHandle(index), bootstrap);
        part.add(bootstrap.hash);
        bootstrap.members.forEach(method -> part.types.add(method.owner()));
        for (int argument : file.bootstrapArguments(index)) {
            constant(argument, part);
        }
    }

    private void constants(ByteBuffer in, Part part) throws IOException {
        for (int left = count(in, part); left > 0; left--) {
            constant(in.getChar(), part);
        }
    }

    private static int count(ByteBuffer in, Part part) {
        int count = in.getChar();
        part.add(count);
        return count;
    }

    /**
     * Hashes the attributes that reflection shows, except the lists of nested classes, which change with unrelated
     * methods.
     */
    private void attributes(ByteBuffer in, Part part) throws IOException {
        for (int attributes = in.getChar(); attributes > 0; attributes--) {
            String name = file.utf8(in.getChar());
            int end = in.getInt() + in.position();
            switch (name) {
                case "ConstantValue" -> constant(in.getChar(), part);
                case "Signature" -> part.addSignature(file.utf8(in.getChar()));
                case "Exceptions", "PermittedSubclasses" -> constants(in, part);
                case "AnnotationDefault" -> annotationValue(in, part);
                case "RuntimeVisibleAnnotations" -> annotations(in, part, false);
                case "RuntimeVisibleTypeAnnotations" -> annotations(in, part, true);
                case "RuntimeVisibleParameterAnnotations" -> {
                    for (int left = in.get() & 0xff; left > 0; left--) {
                        annotations(in, part, false);
                    }
                }
                case "MethodParameters" -> {
                    for (in.get(); in.position() < end; in.getChar()) {
                        constant(in.getChar(), part);
                    }
                }
                case "Record" -> {
                    for (int left = count(in, part); left > 0; left--) {
                        field(in, part);
                    }
                }
                default -> {}
            }
            in.position(end);
        }
    }

    private void annotations(ByteBuffer in, Part part, boolean onTypes) throws IOException {
        for (int left = count(in, part); left > 0; left--) {
            if (onTypes) {
                typeAnnotationTarget(in, part);
            }
            annotation(in, part);
        }
    }

    /** Reads the target and the path of an annotation outside code (JVMS 4.7.20). */
    private static void typeAnnotationTarget(ByteBuffer in, Part part) {
        int target =
                switch (in.get(in.position())) {
                    case 0x13, 0x14, 0x15 -> 1;
                    case 0x00, 0x01, 0x16 -> 2;
                    default -> 3;
                };
        for (int left = target + 1 + 2 * (in.get(in.position() + target) & 0xff); left > 0; left--) {
            part.add(in.get());
        }
    }

    private void annotation(ByteBuffer in, Part part) throws IOException {
        part.addSignature(file.utf8(in.getChar()));
        for (int left = count(in, part); left > 0; left--) {
            part.add(file.utf8(in.getChar()));
            annotationValue(in, part);
        }
    }

    private void annotationValue(ByteBuffer in, Part part) throws IOException {
        int kind = in.get();
        part.add(kind);
        switch (kind) {
            case 'c' -> part.addSignature(file.utf8(in.getChar()));
            case 'e' -> part.addSignature(file.utf8(in.getChar()) + file.utf8(in.getChar()));
            case '@' -> annotation(in, part);
            case '[' -> {
                for (int left = count(in, part); left > 0; left--) {
                    annotationValue(in, part);
                }
            }
            default -> constant(in.getChar(), part);
        }
    }
}

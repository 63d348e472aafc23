package io.muster.bytecode;

import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.attribute.LocalVariableInfo;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.StringEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * A class file. It provides what reflection does not: the code of methods, the classes that the file names, and which
 * final fields are compile-time constants. This class is thread-safe.
 *
 * <p>The JDK's class file API parses the file. That API is stricter than the JVM, and stored fingerprints depend on
 * what this class finds. This class therefore hides from the parser the version of a file, and those attributes that
 * the parser refuses although the JVM ignores them. Any other fault causes an {@link IOException}, and the caller
 * skips its check with a warning.
 */
public final class ClassFile {
    private static final java.lang.classfile.ClassFile PARSER = java.lang.classfile.ClassFile.of(
            java.lang.classfile.ClassFile.DebugElementsOption.DROP_DEBUG,
            java.lang.classfile.ClassFile.LineNumbersOption.DROP_LINE_NUMBERS);

    private static final int VERSION_OFFSET = 6;
    private static final Pattern TYPE_IN_DESCRIPTOR = Pattern.compile("L([\\w/$]+/[\\w$]+|[A-Z][\\w$]*)[;<]");

    /** The attributes that the parser refuses outside code. */
    private static final List<String> VARIABLE_TABLES = List.of("LocalVariableTable", "LocalVariableTypeTable");

    /** The attributes of code whose offsets the parser checks. A tool that rewrites code may leave them stale. */
    private static final List<String> OFFSET_TABLES =
            List.of("RuntimeVisibleTypeAnnotations", "RuntimeInvisibleTypeAnnotations", "StackMapTable");

    private final byte[] bytes;
    /** The model is lazy and not thread-safe. After the construction, it and its parts need the lock of this object. */
    private final ClassModel model;

    private final Map<String, CodeAttribute> codes = new TreeMap<>();
    private final Map<String, DecodedMethod> decoded = new HashMap<>();
    private final List<String> texts = new ArrayList<>();
    private final List<String> classes = new ArrayList<>();
    private final List<String> strings = new ArrayList<>();
    private final Set<String> constantFields = new HashSet<>();
    private final String source;

    /**
     * A field or method that code refers to.
     *
     * @param opcode the instruction; {@code invokedynamic} for a lambda or method reference
     * @param owner internal name of the class in the reference
     * @param name name of the field or method
     * @param descriptor its descriptor
     */
    public record Use(Opcode opcode, String owner, String name, String descriptor) {
        static Use of(Opcode opcode, MemberRefEntry member) {
            return new Use(
                    opcode,
                    member.owner().asInternalName(),
                    member.name().stringValue(),
                    member.type().stringValue());
        }

        /** Returns the name and the descriptor. */
        public String method() {
            return name + descriptor;
        }

        /** Returns whether this is a call, or a reference to a method. */
        public boolean isCall() {
            return opcode != Opcode.PUTFIELD && opcode != Opcode.NEW;
        }

        /** Whether the class of the receiver decides which method runs. */
        public boolean isVirtual() {
            return opcode == Opcode.INVOKEVIRTUAL || opcode == Opcode.INVOKEINTERFACE || opcode == Opcode.INVOKEDYNAMIC;
        }
    }

    /**
     * A parsed method descriptor (JVMS 4.3.3).
     *
     * @param parameters the descriptors of the parameters, without the receiver
     * @param result the descriptor of the return type
     */
    public record Descriptor(List<String> parameters, String result) {
        public static final String OBJECT = "Ljava/lang/Object;";

        /** Parses the descriptor of a method. */
        public static Descriptor of(String text) {
            List<String> parameters = new ArrayList<>();
            int at = 1;
            while (text.charAt(at) != ')') {
                int end = at;
                while (text.charAt(end) == '[') {
                    end++;
                }
                end = (text.charAt(end) == 'L' ? text.indexOf(';', end) : end) + 1;
                parameters.add(text.substring(at, end));
                at = end;
            }
            return new Descriptor(parameters, text.substring(at + 1));
        }

        /** Returns the descriptor of a class or an array, given its internal name. */
        public static String ofClass(String internalName) {
            return internalName.startsWith("[") ? internalName : "L" + internalName + ";";
        }

        /** Returns how many stack or variable slots a value of a type takes. */
        public static int slots(String type) {
            return switch (type) {
                case "V" -> 0;
                case "J", "D" -> 2;
                default -> 1;
            };
        }

        /** Returns whether a descriptor is that of a class or an array. */
        public static boolean isReference(String type) {
            return type.length() > 1;
        }
    }

    private ClassFile(byte[] bytes, List<String> hiddenAttributes) {
        this.bytes = bytes;
        model = parse(bytes, hiddenAttributes);
        for (PoolEntry entry : model.constantPool()) {
            switch (entry) {
                case Utf8Entry text -> texts.add(text.stringValue());
                case ClassEntry type -> classes.add(type.asInternalName());
                case StringEntry text -> strings.add(text.stringValue());
                default -> {}
            }
        }
        for (FieldModel field : model.fields()) {
            if (field.findAttribute(Attributes.constantValue()).isPresent()) {
                constantFields.add(field.fieldName().stringValue());
            }
        }
        for (MethodModel method : model.methods()) {
            method.findAttribute(Attributes.code()).ifPresent(code -> codes.put(signature(method), code));
        }
        source = model.findAttribute(Attributes.sourceFile())
                .map(file -> file.sourceFile().stringValue())
                .orElse("");
    }

    /** Parses a copy of a file that has this JDK's version, and in which some attributes have unknown names. */
    private static ClassModel parse(byte[] bytes, List<String> hiddenAttributes) {
        byte[] copy = bytes.clone();
        ByteBuffer.wrap(copy).putChar(VERSION_OFFSET, (char) java.lang.classfile.ClassFile.latestMajorVersion());
        for (String name : hiddenAttributes) {
            // A text constant consists of the tag 1, a length of two bytes, and the text.
            int constant = new String(copy, StandardCharsets.ISO_8859_1).indexOf("\1\0" + (char) name.length() + name);
            if (constant >= 0) {
                copy[constant + 3] = '_';
            }
        }
        return PARSER.parse(copy);
    }

    /**
     * Reads the class file of a loaded class.
     *
     * @throws IOException if there is none, or it cannot be understood
     */
    public static ClassFile of(Class<?> type) throws IOException {
        byte[] bytes = Classes.bytes(type);
        if (bytes == null) {
            throw new IOException("the class loader has no class file for " + type.getName());
        }
        try {
            return read(bytes);
        } catch (IllegalArgumentException | IndexOutOfBoundsException | ClassCastException e) {
            throw new IOException(
                    "the class file of " + type.getName() + " is truncated or has an unsupported format", e);
        }
    }

    private static ClassFile read(byte[] bytes) {
        try {
            return new ClassFile(bytes, List.of());
        } catch (IllegalArgumentException _) {
            return new ClassFile(bytes, VARIABLE_TABLES);
        }
    }

    /** Like {@link #of}, but returns empty if the class was generated or its file cannot be read. */
    public static Optional<ClassFile> find(Class<?> type) {
        try {
            return Optional.of(of(type));
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    /** Returns the name of the source file, or an empty string if the class file lacks it. */
    public String source() {
        return source;
    }

    /** Returns the names of the fields whose value is a compile-time constant. */
    public Set<String> constantFields() {
        return constantFields;
    }

    /** Returns the name and descriptor of each method with code, in alphabetical order. */
    public Set<String> methods() {
        return codes.keySet();
    }

    /** Returns what a method stores to, instantiates and calls; empty if the class has no such method with code. */
    public List<Use> uses(String nameAndDescriptor) throws IOException {
        return codes.containsKey(nameAndDescriptor) ? body(nameAndDescriptor).uses() : List.of();
    }

    /** Returns whether the given method has code with attributes, such as line numbers. */
    public synchronized boolean hasDebugTables(String nameAndDescriptor) {
        CodeAttribute code = codes.get(nameAndDescriptor);
        return code != null && !code.attributes().isEmpty();
    }

    /** Returns the names of the variables that are in scope at the first instruction of a method, by slot. */
    synchronized Map<Integer, String> initialVariables(String nameAndDescriptor) {
        return Optional.ofNullable(codes.get(nameAndDescriptor)).stream()
                .flatMap(code -> code.findAttributes(Attributes.localVariableTable()).stream())
                .flatMap(table -> table.localVariables().stream())
                .filter(variable -> variable.startPc() == 0)
                .collect(Collectors.toMap(
                        LocalVariableInfo::slot, variable -> variable.name().stringValue(), (_, last) -> last));
    }

    /** Returns the elements that an annotation of a method sets. Reflection cannot tell them from the defaults. */
    public synchronized Set<String> explicitElements(String nameAndDescriptor, Class<?> annotation) {
        return model.methods().stream()
                .filter(method -> signature(method).equals(nameAndDescriptor))
                .flatMap(method -> method.findAttribute(Attributes.runtimeVisibleAnnotations()).stream())
                .flatMap(attribute -> attribute.annotations().stream())
                .filter(each -> each.className().equalsString(annotation.descriptorString()))
                .flatMap(each -> each.elements().stream())
                .map(element -> element.name().stringValue())
                .collect(Collectors.toSet());
    }

    /** Returns the decoded code of a method. */
    public MethodBody body(String nameAndDescriptor) throws IOException {
        return decoded(nameAndDescriptor).body();
    }

    synchronized DecodedMethod decoded(String nameAndDescriptor) throws IOException {
        if (!codes.containsKey(nameAndDescriptor)) {
            throw new IOException(nameAndDescriptor + " has no code");
        }
        try {
            return decoded.computeIfAbsent(nameAndDescriptor, this::decode);
        } catch (IllegalArgumentException | IndexOutOfBoundsException | ClassCastException e) {
            throw new IOException("the code of " + nameAndDescriptor + " has an unsupported format", e);
        }
    }

    private DecodedMethod decode(String method) {
        try {
            return new DecodedMethod(Objects.requireNonNull(codes.get(method)));
        } catch (IllegalArgumentException _) {
            return new DecodedMethod(Objects.requireNonNull(new ClassFile(bytes, OFFSET_TABLES).codes.get(method)));
        }
    }

    /** Returns the JDK's model, for a caller that shares this file with no other thread. */
    ClassModel model() {
        return model;
    }

    /** Returns the name and the descriptor of a method. */
    static String signature(MethodModel method) {
        return method.methodName().stringValue() + method.methodType().stringValue();
    }

    long checksum() {
        CRC32C sum = new CRC32C();
        sum.update(bytes);
        return sum.getValue();
    }

    /** Returns the binary names of the classes that the file names, in order. Fingerprints depend on this exact set. */
    public Set<String> references() {
        Set<String> names = new TreeSet<>();
        for (String text : texts) {
            TYPE_IN_DESCRIPTOR
                    .matcher(text)
                    .results()
                    .forEach(type -> names.add(type.group(1).replace('/', '.')));
        }
        classes.stream().filter(name -> !name.startsWith("[")).forEach(name -> names.add(name.replace('/', '.')));
        return names;
    }

    /** Returns the string constants. */
    public List<String> strings() {
        return Collections.unmodifiableList(strings);
    }

    /** Returns the internal names in the {@code catch} clauses around a running call, innermost first. */
    public List<String> caughtAt(StackWalker.StackFrame frame) {
        try {
            DecodedMethod method = decoded(frame.getMethodName() + frame.getDescriptor());
            List<Integer> positions = method.positions(frame);
            return method.body().handlers().stream()
                    .filter(handler -> handler.catches() && positions.stream().anyMatch(handler::covers))
                    .map(MethodBody.Handler::caught)
                    .toList();
        } catch (IOException _) {
            return List.of();
        }
    }
}

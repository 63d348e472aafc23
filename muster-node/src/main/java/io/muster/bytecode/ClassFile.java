package io.muster.bytecode;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.invoke.MethodHandleInfo;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A class file. It provides what reflection does not: the code of methods, the classes that the file names, and which
 * final fields are compile-time constants. This class is thread-safe.
 *
 * <p>Stored fingerprints depend on what this reader finds, and this module uses no libraries. The reader only sees
 * files that a class loader has accepted, so it ignores their version. An unsupported construct causes an {@link
 * IOException}, and the caller skips its check with a warning.
 *
 * <pre>
 * ClassFile { magic u4, minor u2, major u2, constant pool, access u2, this u2, super u2, interfaces,
 *             fields [access u2, name u2, descriptor u2, attributes], methods [same], attributes }      JVMS 4.1
 * </pre>
 */
public final class ClassFile {

    // The tags of constants (JVMS 4.4).
    static final int UTF8 = 1;
    static final int INTEGER = 3;
    static final int FLOAT = 4;
    static final int LONG = 5;
    static final int DOUBLE = 6;
    static final int CLASS = 7;
    static final int STRING = 8;
    static final int FIELD_REF = 9;
    static final int METHOD_REF = 10;
    static final int INTERFACE_METHOD_REF = 11;
    static final int NAME_AND_TYPE = 12;
    static final int METHOD_HANDLE = 15;
    static final int METHOD_TYPE = 16;
    static final int DYNAMIC = 17;
    static final int CALL_SITE = 18;
    static final int MODULE = 19;
    static final int PACKAGE = 20;

    private static final int MAGIC = 0xCAFEBABE;
    private static final Pattern TYPE_IN_DESCRIPTOR = Pattern.compile("L([\\w/$]+/[\\w$]+|[A-Z][\\w$]*)[;<]");

    private final ByteBuffer in;
    /** For each constant pool index, the file offset just after the constant's tag, or 0 for an unused index. */
    private final int[] constants;
    /** The text of each UTF-8 constant. */
    private final String[] texts;

    private final Set<String> constantFields = new HashSet<>();
    /** For each annotated member, the file offset of its annotations. */
    private final Map<String, Integer> annotations = new TreeMap<>();

    private final Map<String, Code> codes = new TreeMap<>();
    private final Map<String, MethodBody> decoded = new ConcurrentHashMap<>();
    /** For each bootstrap method the indexes of its arguments. */
    private final List<int[]> bootstraps = new ArrayList<>();
    /** For each bootstrap method the index of its handle. */
    private final List<Integer> bootstrapHandles = new ArrayList<>();
    /** The file offset just after the constant pool. */
    private final int declaration;

    private String source = "";

    /**
     * A field or method that code refers to.
     *
     * @param opcode the instruction; {@code invokedynamic} for a lambda or method reference
     * @param owner internal name of the class in the reference
     * @param name name of the field or method
     * @param descriptor its descriptor
     */
    public record Use(int opcode, String owner, String name, String descriptor) {
        /** Returns the name and the descriptor. */
        public String method() {
            return name + descriptor;
        }

        /** Returns whether this is a call, or a reference to a method. */
        public boolean isCall() {
            return opcode != Opcodes.PUTFIELD && opcode != Opcodes.NEW;
        }

        /** Whether the class of the receiver decides which method runs. */
        public boolean isVirtual() {
            return opcode == Opcodes.INVOKEVIRTUAL
                    || opcode == Opcodes.INVOKEINTERFACE
                    || opcode == Opcodes.INVOKEDYNAMIC;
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

    /**
     * The code of a method before it is decoded. It reaches from {@code start} to before {@code end} in the file.
     *
     * @param handlers its handlers in the order in which the JVM tries them, with offsets in the method as positions
     * @param lines the line that starts at each offset in the method
     * @param debug whether the code has attributes, such as line numbers
     */
    record Code(
            int start, int end, List<MethodBody.Handler> handlers, TreeMap<Integer, Integer> lines, boolean debug) {}

    private ClassFile(byte[] bytes) throws IOException {
        in = ByteBuffer.wrap(bytes);
        if (in.getInt() != MAGIC) {
            throw new IOException("not a class file");
        }
        skip(4);
        constants = new int[u2()];
        texts = new String[constants.length];
        readConstants();
        declaration = in.position();
        skip(6);
        skip(2 * u2());
        readMembers();
        readMembers();
        readAttributes(name -> {
            if (name.equals("BootstrapMethods")) {
                readBootstraps();
            } else if (name.equals("SourceFile")) {
                source = texts[u2()];
            }
        });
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
            return new ClassFile(bytes);
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new IOException(
                    "the class file of " + type.getName() + " is truncated or has an unsupported format", e);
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
    public boolean hasDebugTables(String nameAndDescriptor) {
        Code code = codes.get(nameAndDescriptor);
        return code != null && code.debug();
    }

    /** Returns the elements that an annotation of a method sets. Reflection cannot tell them from the defaults. */
    public Set<String> explicitElements(String nameAndDescriptor, Class<?> annotation) {
        Integer offset = annotations.get(nameAndDescriptor);
        if (offset != null) {
            ByteBuffer at = in.duplicate().position(offset);
            for (int left = at.getChar(); left > 0; left--) {
                String type = texts[at.getChar()];
                Set<String> names = readElements(at);
                if (type.equals(annotation.descriptorString())) {
                    return names;
                }
            }
        }
        return Set.of();
    }

    private Set<String> readElements(ByteBuffer at) {
        Set<String> names = new HashSet<>();
        for (int left = at.getChar(); left > 0; left--) {
            names.add(texts[at.getChar()]);
            // Skips the value (JVMS 4.7.16.1). The operand of an array is the number of values that follow.
            for (int values = 1; values > 0; values--) {
                int tag = at.get();
                int operand = at.getChar();
                switch (tag) {
                    case '[' -> values += operand;
                    case '@' -> readElements(at);
                    case 'e' -> at.getChar();
                    default -> {}
                }
            }
        }
        return names;
    }

    /** Returns the decoded code of a method. */
    public MethodBody body(String nameAndDescriptor) throws IOException {
        MethodBody body = decoded.get(nameAndDescriptor);
        if (body == null) {
            Code code = codes.get(nameAndDescriptor);
            if (code == null) {
                throw new IOException(nameAndDescriptor + " has no code");
            }
            body = new CodeDecoder(this, in, code).decode();
            decoded.put(nameAndDescriptor, body);
        }
        return body;
    }

    @Nullable
    Code code(String nameAndDescriptor) {
        return codes.get(nameAndDescriptor);
    }

    long checksum() {
        CRC32C sum = new CRC32C();
        sum.update(in.array());
        return sum.getValue();
    }

    /** Returns the binary names of the classes that the file names, in order. Fingerprints depend on this exact set. */
    public Set<String> references() {
        Set<String> names = new TreeSet<>();
        for (int i = 1; i < constants.length; i++) {
            if (tag(i) == UTF8) {
                TYPE_IN_DESCRIPTOR
                        .matcher(texts[i])
                        .results()
                        .forEach(type -> names.add(type.group(1).replace('/', '.')));
            } else if (tag(i) == CLASS && !text(i).startsWith("[")) {
                names.add(text(i).replace('/', '.'));
            }
        }
        return names;
    }

    /** Returns the string constants. */
    public List<String> strings() {
        return IntStream.range(1, constants.length)
                .filter(constant -> tag(constant) == STRING)
                .mapToObj(this::text)
                .toList();
    }

    /** Returns the internal names in the {@code catch} clauses around a running call, innermost first. */
    public List<String> caughtAt(StackWalker.StackFrame frame) {
        Code code = codes.get(frame.getMethodName() + frame.getDescriptor());
        if (code == null) {
            return List.of();
        }
        int offset = frame.getByteCodeIndex();
        Map.Entry<Integer, Integer> line = code.lines().floorEntry(offset);
        // If the offset does not match the frame's line, search by line: an instrumenting agent moves instructions but
        // keeps their line numbers.
        List<Integer> offsets = line == null || line.getValue() == frame.getLineNumber()
                ? List.of(offset)
                : code.lines().entrySet().stream()
                        .filter(entry -> entry.getValue() == frame.getLineNumber())
                        .map(Map.Entry::getKey)
                        .toList();
        return code.handlers().stream()
                .filter(handler -> handler.catches() && offsets.stream().anyMatch(handler::covers))
                .map(MethodBody.Handler::caught)
                .toList();
    }

    /** Returns a view of the file that is positioned just after the constant pool. */
    ByteBuffer declaration() {
        return in.duplicate().position(declaration);
    }

    /** Returns the offset in the file of each instruction of a method, and of the end of its code. */
    List<Integer> offsets(String nameAndDescriptor) throws IOException {
        Code code = codes.get(nameAndDescriptor);
        return code == null ? List.of() : new CodeDecoder(this, in, code).offsets();
    }

    /** Returns the file offset just after the tag of a constant. */
    int offset(int constant) {
        return constants[constant];
    }

    /** Returns the text of a UTF-8 constant. */
    String utf8(int constant) {
        return texts[constant];
    }

    /** Returns the handle of the bootstrap method of a call site. */
    int bootstrapHandle(int callSite) {
        return bootstrapHandles.get(in.getChar(constants[callSite]));
    }

    int tag(int constant) {
        return constants[constant] == 0 ? 0 : in.get(constants[constant] - 1);
    }

    /** Returns the text of a string constant, or the internal name of a class constant. */
    String text(int constant) {
        return texts[in.getChar(constants[constant])];
    }

    /** Returns the field, method or call site that a constant names. A call site has no owner. */
    Use reference(int opcode, int constant) {
        int at = constants[constant];
        int nameAndType = constants[in.getChar(at + 2)];
        String owner = tag(constant) == CALL_SITE ? "" : text(in.getChar(at));
        return new Use(opcode, owner, texts[in.getChar(nameAndType)], texts[in.getChar(nameAndType + 2)]);
    }

    /** Returns the constants that the bootstrap method of a call site gets. */
    int[] bootstrapArguments(int callSite) {
        return bootstraps.get(in.getChar(constants[callSite]));
    }

    /** Returns the reference kind of a method handle (JVMS 5.4.3.5). */
    int handleKind(int constant) {
        return in.get(constants[constant]);
    }

    /** Returns the method behind a method handle; null if the constant is something else. */
    @Nullable
    Use handle(int opcode, int constant) {
        // The lower kinds are fields.
        return tag(constant) == METHOD_HANDLE && handleKind(constant) >= MethodHandleInfo.REF_invokeVirtual
                ? reference(opcode, in.getChar(constants[constant] + 1))
                : null;
    }

    private int u2() {
        return in.getChar();
    }

    private void skip(int bytes) {
        in.position(in.position() + bytes);
    }

    private void readConstants() throws IOException {
        for (int i = 1; i < constants.length; i++) {
            int tag = in.get() & 0xff;
            constants[i] = in.position();
            switch (tag) {
                case UTF8 -> {
                    texts[i] = new DataInputStream(new ByteArrayInputStream(in.array(), in.position(), in.remaining()))
                            .readUTF();
                    skip(u2());
                }
                case INTEGER, FLOAT, FIELD_REF, METHOD_REF, INTERFACE_METHOD_REF, NAME_AND_TYPE, DYNAMIC, CALL_SITE ->
                    skip(4);
                case LONG, DOUBLE -> {
                    skip(8);
                    i++;
                }
                case CLASS, STRING, METHOD_TYPE, MODULE, PACKAGE -> skip(2);
                case METHOD_HANDLE -> skip(3);
                default -> throw new IOException("unknown constant " + tag);
            }
        }
    }

    /** Reads the fields or the methods, which have the same layout. */
    private void readMembers() {
        for (int left = u2(); left > 0; left--) {
            skip(2);
            String member = texts[u2()];
            String descriptor = texts[u2()];
            readAttributes(name -> {
                if (name.equals("ConstantValue")) {
                    constantFields.add(member);
                } else if (name.equals("Code")) {
                    codes.put(member + descriptor, readCode());
                } else if (name.equals("RuntimeVisibleAnnotations")) {
                    annotations.put(member + descriptor, in.position());
                }
            });
        }
    }

    /** Passes the name of each attribute to a reader, with the buffer positioned at the content. */
    private void readAttributes(Consumer<String> reader) {
        for (int left = u2(); left > 0; left--) {
            String name = texts[u2()];
            int end = in.getInt() + in.position();
            reader.accept(name);
            in.position(end);
        }
    }

    private Code readCode() {
        skip(4);
        int length = in.getInt();
        int start = in.position();
        skip(length);
        List<MethodBody.Handler> handlers = new ArrayList<>();
        for (int left = u2(); left > 0; left--) {
            handlers.add(new MethodBody.Handler(u2(), u2(), u2(), caught(u2())));
        }
        boolean debug = in.getChar(in.position()) > 0;
        TreeMap<Integer, Integer> lines = new TreeMap<>();
        readAttributes(name -> {
            for (int left = name.equals("LineNumberTable") ? u2() : 0; left > 0; left--) {
                lines.put(u2(), u2());
            }
        });
        return new Code(start, start + length, handlers, lines, debug);
    }

    private String caught(int constant) {
        return constant == 0 ? "" : text(constant);
    }

    private void readBootstraps() {
        for (int left = u2(); left > 0; left--) {
            bootstrapHandles.add(u2());
            int[] arguments = new int[u2()];
            for (int i = 0; i < arguments.length; i++) {
                arguments[i] = u2();
            }
            bootstraps.add(arguments);
        }
    }
}

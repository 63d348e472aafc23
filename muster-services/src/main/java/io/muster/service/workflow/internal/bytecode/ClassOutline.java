package io.muster.service.workflow.internal.bytecode;

import io.muster.service.internal.Bytes;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The parts of a class file that the workflow engines need at run time: its checksum, the classes that it names, and
 * its methods with their {@code catch} clauses. It decodes no instruction.
 * See chapter 4 of the JVM specification for the format.
 */
final class ClassOutline {
    private static final int BYTES_MAX = 16 << 20;
    private static final Pattern TYPE_IN_DESCRIPTOR = Pattern.compile("L([\\w/$]+/[\\w$]+|[A-Z][\\w$]*)[;<]");

    private static final ClassValue<Optional<ClassOutline>> KNOWN = new ClassValue<>() {
        @Override
        protected Optional<ClassOutline> computeValue(Class<?> type) {
            return read(type);
        }
    };

    private final long checksum;
    private final Set<String> references = new TreeSet<>();
    private final Map<String, Code> methods = new HashMap<>();
    private final Map<Integer, Link> links = new HashMap<>();
    private final String[] constants;

    /** A constant that refers to one or two others. */
    private record Link(int tag, int first, int second) {}

    private record Handler(int start, int end, String caught) {}

    /** The handlers of a method in the order in which the JVM tries them, and the line that starts at each offset. */
    private record Code(List<Handler> handlers, TreeMap<Integer, Integer> lines, Bytes instructions) {}

    /** Returns the outline of a class, or empty if it was generated or its file cannot be read. */
    static Optional<ClassOutline> of(Class<?> type) {
        return KNOWN.get(type);
    }

    /** Like {@link #of}, but keeps nothing. */
    static Optional<ClassOutline> read(Class<?> type) {
        try (InputStream file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            return file == null ? Optional.empty() : Optional.of(new ClassOutline(file.readNBytes(BYTES_MAX)));
        } catch (IOException | IndexOutOfBoundsException e) {
            return Optional.empty();
        }
    }

    private ClassOutline(byte[] bytes) throws IOException {
        CRC32C sum = new CRC32C();
        sum.update(bytes);
        checksum = sum.getValue();
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        in.skipNBytes(8);
        String[] pool = readConstants(in);
        constants = pool;
        in.skipNBytes(6);
        in.skipNBytes(2L * in.readUnsignedShort());
        // Fields and methods have the same layout.
        for (int table = 0; table < 2; table++) {
            for (int members = in.readUnsignedShort(); members > 0; members--) {
                in.skipNBytes(2);
                String name = pool[in.readUnsignedShort()] + pool[in.readUnsignedShort()];
                for (DataInputStream code : attributes(in, pool, "Code")) {
                    methods.put(name, readCode(code, pool));
                }
            }
        }
    }

    /** Returns the texts of the constant pool; a class constant has its binary name. */
    private String[] readConstants(DataInputStream in) throws IOException {
        String[] pool = new String[in.readUnsignedShort()];
        Map<Integer, Integer> classes = new HashMap<>();
        int index = 1;
        while (index < pool.length) {
            int tag = in.readUnsignedByte();
            switch (tag) {
                case 1 -> {
                    pool[index] = in.readUTF();
                    TYPE_IN_DESCRIPTOR
                            .matcher(pool[index])
                            .results()
                            .forEach(type -> references.add(type.group(1).replace('/', '.')));
                }
                case 7 -> {
                    int name = in.readUnsignedShort();
                    classes.put(index, name);
                    links.put(index, new Link(tag, index, 0));
                }
                case 8 -> links.put(index, new Link(tag, in.readUnsignedShort(), 0));
                case 9, 10, 11, 12, 18 ->
                    links.put(index, new Link(tag, in.readUnsignedShort(), in.readUnsignedShort()));
                case 3, 4, 17 -> in.skipNBytes(4);
                case 5, 6 -> in.skipNBytes(8);
                case 16, 19, 20 -> in.skipNBytes(2);
                case 15 -> in.skipNBytes(3);
                default -> throw new IOException("unknown constant " + tag);
            }
            index += tag == 5 || tag == 6 ? 2 : 1;
        }
        classes.forEach((constant, name) -> {
            pool[constant] = pool[name].replace('/', '.');
            if (!pool[constant].startsWith("[")) {
                references.add(pool[constant]);
            }
        });
        return pool;
    }

    private static List<DataInputStream> attributes(DataInputStream in, String[] pool, String wanted)
            throws IOException {
        List<DataInputStream> found = new ArrayList<>();
        for (int left = in.readUnsignedShort(); left > 0; left--) {
            String name = pool[in.readUnsignedShort()];
            int length = in.readInt();
            if (wanted.equals(name)) {
                found.add(new DataInputStream(new ByteArrayInputStream(in.readNBytes(length))));
            } else {
                in.skipNBytes(length);
            }
        }
        return found;
    }

    private static Code readCode(DataInputStream in, String[] pool) throws IOException {
        in.skipNBytes(4);
        Code code = new Code(new ArrayList<>(), new TreeMap<>(), Bytes.of(in.readNBytes(in.readInt())));
        for (int left = in.readUnsignedShort(); left > 0; left--) {
            int start = in.readUnsignedShort();
            int end = in.readUnsignedShort();
            in.skipNBytes(2);
            int caught = in.readUnsignedShort();
            if (caught != 0) {
                code.handlers().add(new Handler(start, end, pool[caught]));
            }
        }
        for (DataInputStream table : attributes(in, pool, "LineNumberTable")) {
            for (int left = table.readUnsignedShort(); left > 0; left--) {
                code.lines().put(table.readUnsignedShort(), table.readUnsignedShort());
            }
        }
        return code;
    }

    /** Returns the instructions of each method, by name and descriptor. */
    Map<String, byte[]> instructions() {
        Map<String, byte[]> all = new TreeMap<>();
        methods.forEach((method, code) -> all.put(method, code.instructions().array()));
        return all;
    }

    /** Returns the tag of a class, string or member in the constant pool, and 0 for a number. */
    int tag(int index) {
        return links.containsKey(index) ? link(index).tag() : 0;
    }

    /** Returns the text of a string constant, or the binary name of a class constant. */
    String constant(int index) {
        return constants[link(index).first()];
    }

    /** Returns a field or a method in the constant pool. A dynamic call has no owner. */
    ConstantFlow.Member member(int index) {
        Link member = link(index);
        Link nameAndType = link(member.second());
        return new ConstantFlow.Member(
                member.tag() == 18 ? "" : constants[member.first()],
                constants[nameAndType.first()],
                constants[nameAndType.second()]);
    }

    private Link link(int index) {
        return Objects.requireNonNull(links.get(index));
    }

    long checksum() {
        return checksum;
    }

    /** Returns the binary names of the classes that the file names, in order. */
    Set<String> references() {
        return references;
    }

    /** Returns the classes that the {@code catch} clauses around a running call name, innermost first. */
    List<String> caughtAt(StackWalker.StackFrame frame) {
        Code code = methods.get(frame.getMethodName() + frame.getDescriptor());
        if (code == null) {
            return List.of();
        }
        int offset = frame.getByteCodeIndex();
        Map.Entry<Integer, Integer> line = code.lines().floorEntry(offset);
        // An agent that instruments the class moves its instructions, but keeps their line numbers.
        List<Integer> offsets = line == null || line.getValue() == frame.getLineNumber()
                ? List.of(offset)
                : code.lines().entrySet().stream()
                        .filter(entry -> entry.getValue() == frame.getLineNumber())
                        .map(Map.Entry::getKey)
                        .toList();
        return code.handlers().stream()
                .filter(handler -> offsets.stream().anyMatch(at -> handler.start() <= at && at < handler.end()))
                .map(Handler::caught)
                .toList();
    }
}

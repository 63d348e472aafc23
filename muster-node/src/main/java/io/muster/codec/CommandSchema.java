package io.muster.codec;

import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.shape.Scalars;
import io.muster.codec.shape.Shape;
import io.muster.codec.type.Losses;
import io.muster.codec.type.RemovedMembers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Describes the commands that one build of a state machine can read. Members exchange their schemas, so that a leader
 * can tell whether another build would read all of a command. Immutable.
 *
 * <p>Values in JSON or of a {@code ValueCodec} are opaque, and always pass.
 *
 * <pre>
 * schema = int root, int count, type, ...
 * type   = int kind, str name, int members, int count, (str part, int position of its type), ...
 * </pre>
 */
public final class CommandSchema {
    static final int OPAQUE = 0;
    static final int SCALAR = 1;
    static final int OBJECT = 2;
    static final int ENUM = 3;
    static final int SUM = 4;
    static final int LIST = 5;
    static final int MAP = 6;
    static final int ARGUMENTS = 7;
    static final int CALLS = 8;

    /** The type position of a part that is listed in {@link io.muster.Dropped}. */
    static final int DROPPED = -1;

    /**
     * One type.
     *
     * @param members the number of members of an object, each of which may have several names
     * @param parts the positions of the types of its parts, by name; unnamed parts are numbered from 0
     */
    record Type(int kind, String name, int members, SortedMap<String, Integer> parts) {}

    private final int root;
    private final List<Type> types;

    CommandSchema(int root, List<Type> types) {
        this.root = root;
        this.types = List.copyOf(types);
    }

    /** Returns the schema of commands that are values of one type. */
    public static CommandSchema of(TypeCodec<?> commands) {
        return SchemaBuilder.ofValues(commands.shape());
    }

    /**
     * Returns the schema of commands of the form {@code [bean, method, bin arguments]}.
     *
     * @param methods the codecs of the arguments, by {@code bean.method}
     * @param dropped the methods that were removed on purpose
     */
    public static CommandSchema ofCalls(Map<String, ArgumentsCodec> methods, Set<String> dropped) {
        return SchemaBuilder.ofCalls(methods, dropped);
    }

    /**
     * Returns the first part of a command that this schema's build would lose or halt on, or null if there is none.
     * Dropping an empty value is not a loss. A method that the build never had is not reported, because the comparison
     * of command numbers detects it.
     */
    public @Nullable String unknownPart(byte[] command) {
        try {
            return unknownPart(root, new Unpacker(command));
        } catch (MalformedValueException e) {
            // Bytes that no build can have written are rejected when they are applied.
            return Unpacker.wellFormed(command) ? "the type of a value of this command" : null;
        }
    }

    private @Nullable String unknownPart(int position, Unpacker in) {
        Type type = types.get(position);
        Shape<?> scalar = type.kind == SCALAR ? Scalars.named(type.name) : null;
        if (scalar != null) {
            return takes(scalar, in) ? null : "this value as " + type.name;
        }
        if (in.nil()) {
            return null;
        }
        return switch (type.kind) {
            case OBJECT -> inObject(type, in);
            case ENUM -> asConstant(type, in.string());
            case SUM -> inVariant(type, in);
            case LIST, MAP -> {
                String unknown = inElements(type, type.kind == LIST ? in.array() : 2L * in.map(), in);
                in.end();
                yield unknown;
            }
            case ARGUMENTS -> {
                in.tuple(type.parts.size());
                yield inElements(type, type.parts.size(), in);
            }
            case CALLS -> inCall(type, in);
            default -> {
                in.skip();
                yield null;
            }
        };
    }

    private static @Nullable String asConstant(Type type, String constant) {
        return type.parts.containsKey(constant) ? null : name(type, constant);
    }

    private static boolean takes(Shape<?> scalar, Unpacker in) {
        try {
            scalar.take(in);
            return true;
        } catch (RuntimeException e) {
            return false;
        }
    }

    private @Nullable String inObject(Type type, Unpacker in) {
        String empty = null;
        int known = 0;
        for (int left = in.map(); left > 0; left--) {
            String member = in.string();
            Integer part = type.parts.get(member);
            if (part == null) {
                if (!Losses.skipsEmpty(in)) {
                    return name(type, member);
                }
                empty = member;
            } else if (part == DROPPED) {
                in.skip();
            } else {
                known++;
                String unknown = unknownPart(part, in);
                if (unknown != null) {
                    return unknown;
                }
            }
        }
        in.end();
        // If one member is unknown and another is missing, a decoder assumes a rename and halts.
        return empty != null && known < type.members ? name(type, empty) : null;
    }

    private @Nullable String inVariant(Type type, Unpacker in) {
        in.array();
        String variant = in.string();
        Integer part = type.parts.get(variant);
        String unknown = part == null || part == DROPPED ? name(type, variant) : unknownPart(part, in);
        in.end();
        return unknown;
    }

    private @Nullable String inElements(Type type, long count, Unpacker in) {
        int[] parts = new int[type.parts.size()];
        Arrays.setAll(parts, at -> Math.max(OPAQUE, type.parts.getOrDefault(Integer.toString(at), OPAQUE)));
        if (count > 0 && parts.length == 0) {
            throw in.malformed("another number of values");
        }
        for (long i = 0; i < count; i++) {
            String unknown = unknownPart(parts[(int) (i % parts.length)], in);
            if (unknown != null) {
                return unknown;
            }
        }
        return null;
    }

    private @Nullable String inCall(Type type, Unpacker in) {
        in.array();
        String method = in.string() + "." + in.string();
        Integer part = type.parts.get(method);
        if (part == null || part == DROPPED) {
            return part == null ? null : method;
        }
        String unknown = unknownPart(part, new Unpacker(in.binary()));
        return unknown == null ? null : unknown + " in " + method;
    }

    private static String name(Type type, String part) {
        return RemovedMembers.printable(type.name + "." + part);
    }

    /** Returns the encoded schema. */
    public byte[] encode() {
        Packer out = new Packer();
        out.integer(root);
        out.integer(types.size());
        for (Type type : types) {
            out.integer(type.kind);
            out.string(type.name);
            out.integer(type.members);
            out.integer(type.parts.size());
            type.parts.forEach((name, part) -> {
                out.string(name);
                out.integer(part);
            });
        }
        return out.toByteArray();
    }

    /**
     * Decodes a peer's schema.
     *
     * @throws MalformedValueException if the bytes are no schema
     */
    public static CommandSchema decode(byte[] bytes) {
        Unpacker in = new Unpacker(bytes);
        int root = in.integer(0, bytes.length);
        int count = in.integer(root + 1, Integer.MAX_VALUE);
        List<Type> types = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Type type = new Type(
                    in.integer(0, Integer.MAX_VALUE), in.string(), in.integer(0, Integer.MAX_VALUE), new TreeMap<>());
            for (int left = in.integer(0, Integer.MAX_VALUE); left > 0; left--) {
                type.parts.put(in.string(), in.integer(DROPPED, count - 1));
            }
            types.add(type);
        }
        return new CommandSchema(root, types);
    }
}

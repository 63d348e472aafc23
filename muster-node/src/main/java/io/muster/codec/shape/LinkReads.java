package io.muster.codec.shape;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.bytecode.MethodBody;
import java.io.IOException;
import java.lang.classfile.Opcode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the links that the canonical constructor of a record may read. The reader of a {@linkplain Graphs graph} calls
 * that constructor before it has set the links, and cannot correct a record afterwards.
 */
final class LinkReads {
    /** The methods of the JDK that may compare or hash the objects of the application. */
    private static final Pattern COMPARES = Pattern.compile("java/util/.*((Set|Map)\\.(<init>|of|copyOf|add|put|get)"
            + "|\\.(sort|distinct|contains|indexOf|equals|remove|to\\w*(Set|Map))).*");

    private static final List<String> COMPARISONS =
            List.of("equals(Ljava/lang/Object;)Z", "hashCode()I", "compareTo(Ljava/lang/Object;)I");

    private final Map<Class<?>, Members> parts = new HashMap<>();
    private final Set<Code> seen = new HashSet<>();
    private final Deque<Code> open = new ArrayDeque<>();
    private final SortedSet<String> found = new TreeSet<>();

    private record Code(Class<?> type, String method) {}

    private LinkReads() {}

    /** Returns the sorted names of the links. Code without a class file counts as reading one. */
    static List<String> of(RecordShape record) {
        LinkReads walk = new LinkReads();
        for (Shape<?> part : ShapeWalk.all(record)) {
            if (part instanceof ObjectShape object) {
                walk.parts.put(object.type(), object.members());
            } else if (part instanceof RecordShape made) {
                walk.parts.put(made.type(), made.members());
            }
        }
        walk.follow(record.type(), RecordCode.constructor(record.type()));
        while (!walk.open.isEmpty()) {
            Code code = walk.open.remove();
            try {
                walk.read(code);
            } catch (IOException e) {
                walk.found.add("any field through " + code.type.getSimpleName());
            }
        }
        return List.copyOf(walk.found);
    }

    private void follow(Class<?> type, String method) {
        Code code = new Code(type, method);
        if (!Classes.isOfJdk(type) && seen.add(code)) {
            open.add(code);
        }
    }

    private void read(Code code) throws IOException {
        ClassFile file = ClassFile.of(code.type);
        if (!file.methods().contains(code.method)) {
            Stream.concat(Stream.ofNullable(code.type.getSuperclass()), Stream.of(code.type.getInterfaces()))
                    .forEach(parent -> follow(parent, code.method));
            return;
        }
        for (MethodBody.Instruction instruction : file.body(code.method).instructions()) {
            ClassFile.Use use = instruction.use();
            if (use != null && use.opcode() == Opcode.GETFIELD) {
                Classes.load(use.owner(), code.type).ifPresent(owner -> readField(owner, use.name()));
            }
        }
        for (ClassFile.Use use : file.uses(code.method)) {
            if (use.isCall()) {
                Classes.load(use.owner(), code.type).ifPresent(owner -> call(owner, use));
            }
        }
    }

    private void call(Class<?> owner, ClassFile.Use use) {
        follow(owner, use.method());
        boolean compares = COMPARES.matcher(use.owner() + "." + use.name()).matches();
        for (Class<?> part : parts.keySet()) {
            if (use.isVirtual() && owner.isAssignableFrom(part)) {
                follow(part, use.method());
            }
            if (compares) {
                COMPARISONS.forEach(method -> follow(part, method));
            }
        }
    }

    private void readField(Class<?> owner, String name) {
        parts.forEach((part, members) -> {
            boolean related = !part.isRecord() && (owner.isAssignableFrom(part) || part.isAssignableFrom(owner));
            for (int i = 0; related && i < members.count(); i++) {
                if (members.isLink(i) && members.member(i).names().current().equals(name)) {
                    found.add(owner.getSimpleName() + "." + name);
                }
            }
        });
    }
}

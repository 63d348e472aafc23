package io.muster.codec.shape;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.bytecode.Opcodes;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.Losses;
import io.muster.platform.ProbeScope;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks the values that a class gives to members which a stored object lacks. In a switch, every node constructs these
 * values by itself, so they must not depend on the node. Thread-safe.
 */
final class MemberDefaults {
    /** The sources that differ between nodes, although two calls in a row may agree. */
    private static final Pattern LOCAL = Pattern.compile("java/time/\\w+\\.now\\((?!Ljava/time/Clock).*"
            + "|java/lang/System\\.(currentTimeMillis|getenv|getProperty)\\(.*|java/util/Date\\.<init>\\(\\)V"
            + "|java/lang/Math\\.random.*|java/util/concurrent/ThreadLocalRandom\\..*"
            + "|java/(util/|security/Secure)Random\\.<init>\\(\\)V");

    private final Class<?> type;
    // The stored members with which the check has last passed.
    private volatile boolean @Nullable [] passed;

    MemberDefaults(Class<?> type) {
        this.type = type;
    }

    /** Returns whether another release has stored an object without members that have yet to be checked. */
    boolean areUnchecked(boolean[] stored) {
        return !ConstructorRestore.all(stored) && !Arrays.equals(stored, passed) && Losses.areTolerated();
    }

    /** Constructs two objects, and throws if a member that is not stored may differ between nodes. */
    void check(Unpacker in, Members members, boolean[] stored, Supplier<Object> construct) {
        Object one = new ProbeScope().run(construct);
        Object other = new ProbeScope().run(construct);
        for (int i = 0; i < stored.length; i++) {
            Members.Member member = members.member(i);
            if (!stored[i] && (digest(member, one) != digest(member, other) || hasLocalSource(member.name()))) {
                throw in.malformed("the new member " + members.owner() + "." + member.name()
                        + " would get another value on each node. Initialize it with a constant or with Replayable");
            }
        }
        passed = stored;
    }

    private static long digest(Members.Member member, Object owner) {
        Object value = member.getter().get(owner);
        return value != null && ShapeWalk.isRecursive(member.shape())
                ? Graphs.digest(member.shape(), value)
                : member.shape().fold(value, 0);
    }

    /** Returns whether a constructor without parameters uses a local source directly before it assigns the field. */
    private boolean hasLocalSource(String field) {
        for (Class<?> at = type; at != null && !Classes.isOfJdk(at); at = at.getSuperclass()) {
            boolean local = false;
            for (ClassFile.Use use : constructorOf(at)) {
                boolean assigns = use.opcode() == Opcodes.PUTFIELD;
                if (assigns && local && use.name().equals(field)) {
                    return true;
                }
                local = !assigns
                        && (local
                                || LOCAL.matcher(use.owner() + "." + use.method())
                                        .matches());
            }
        }
        return false;
    }

    private static List<ClassFile.Use> constructorOf(Class<?> type) {
        try {
            ClassFile file = ClassFile.of(type);
            return file.methods().contains("<init>()V") && !type.isRecord() ? file.uses("<init>()V") : List.of();
        } catch (IOException noClassFile) {
            // The comparison of the two objects remains.
            return List.of();
        }
    }
}

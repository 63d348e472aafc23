package io.muster.codec.shape;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.bytecode.FieldInitializer;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.Losses;
import io.muster.codec.type.MemberAccess;
import io.muster.scope.ProbeScope;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.classfile.Opcode;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Supplies and checks the values that a class gives to members which an encoded object lacks. Every node constructs
 * these values by itself, so they must not depend on the node. Thread-safe.
 */
final class MemberDefaults {
    /** The sources that differ between nodes, although two calls in a row may agree. */
    private static final Pattern LOCAL = Pattern.compile("java/time/\\w+\\.now\\((?!Ljava/time/Clock).*"
            + "|java/lang/System\\.(currentTimeMillis|getenv|getProperty)\\(.*|java/util/Date\\.<init>\\(\\)V"
            + "|java/lang/Math\\.random.*|java/util/concurrent/ThreadLocalRandom\\..*"
            + "|java/(util/|security/Secure)Random\\.<init>\\(\\)V");

    private static final String DIFFERS =
            " would get another value on each node. Initialize it with a constant or with Replayable";

    private static final Logger LOG = System.getLogger("io.muster.codec");

    private final Class<?> type;
    private final Map<String, Optional<FieldInitializer>> initializers = new ConcurrentHashMap<>();

    // Whether the initializer of a member has passed its check, and the members that have had their warning.
    private final Map<String, Boolean> repeatable = new ConcurrentHashMap<>();
    private final Set<String> warned = ConcurrentHashMap.newKeySet();
    // The stored members with which the check has last passed.
    private volatile boolean @Nullable [] passed;

    MemberDefaults(Class<?> type) {
        this.type = type;
    }

    /** Returns whether another release has stored an object without members that have yet to be checked. */
    boolean areUnchecked(boolean[] stored) {
        return !ConstructorRestore.all(stored) && !Arrays.equals(stored, passed) && mayRefuse();
    }

    /** Returns whether a refusal stops only a rollout or a new write, and so makes no acknowledged data unreadable. */
    private static boolean mayRefuse() {
        return Losses.areTolerated() || ProbeScope.checksNewWrite();
    }

    /** Runs the initializers of the members that are not stored, for an object whose constructor has not run. */
    Object complete(Unpacker in, Members members, boolean[] stored, Object blank) {
        if (ConstructorRestore.all(stored)) {
            return blank;
        }
        @Nullable Object[] values = new @Nullable Object[stored.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = members.member(i).getter().get(blank);
        }
        initialize(in, members, stored, values);
        return members.set(blank, values);
    }

    /** Replaces the values of the members that are not stored with those of their initializers. */
    void initialize(Unpacker in, Members members, boolean[] stored, @Nullable Object[] values) {
        for (int i = 0; i < stored.length; i++) {
            Members.Member member = members.member(i);
            FieldInitializer found = stored[i]
                    ? null
                    : initializers
                            .computeIfAbsent(member.name(), this::initializerOf)
                            .orElse(null);
            MethodHandle code = found == null ? null : found.code();
            if (found != null && code != null) {
                MemberAccess.Factory initializer = MemberAccess.factory(code);
                if (isRepeatable(member, found, initializer)) {
                    values[i] = initializer.make();
                } else {
                    refuseOrWarn(in, member, describe(member) + DIFFERS);
                }
            } else if (found != null) {
                onUnknownInitializer(in, member);
            }
        }
    }

    private boolean isRepeatable(Members.Member member, FieldInitializer found, MemberAccess.Factory initializer) {
        Boolean known = repeatable.get(member.name());
        if (known == null) {
            try {
                Object one = new ProbeScope().run(initializer::make);
                Object other = new ProbeScope().run(initializer::make);
                known = found.uses().stream().noneMatch(MemberDefaults::isLocal)
                        && digestOf(member, one) == digestOf(member, other);
            } catch (RuntimeException e) {
                if (mayRefuse()) {
                    throw e;
                }
                return false;
            }
            repeatable.put(member.name(), known);
        }
        return known;
    }

    private Optional<FieldInitializer> initializerOf(String name) {
        return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                .flatMap(at -> Stream.of(at.getDeclaredFields()))
                .filter(field -> field.getName().equals(name))
                .findFirst()
                .flatMap(FieldInitializer::of);
    }

    private void onUnknownInitializer(Unpacker in, Members.Member member) {
        String text = describe(member) + " does not get its initial value, because its initializer cannot run alone."
                + " Move that code to a static method, or add a private constructor without parameters";
        refuseOrWarn(in, member, text);
    }

    /** Reports a member that stays zero, null or empty. */
    private void refuseOrWarn(Unpacker in, Members.Member member, String text) {
        if (mayRefuse()) {
            throw refusal(in, text);
        }
        if (warned.add(member.name())) {
            LOG.log(Logger.Level.WARNING, text);
        }
    }

    private String describe(Members.Member member) {
        return "the new member " + type.getSimpleName() + "." + member.name();
    }

    private MalformedValueException differs(Unpacker in, Members.Member member) {
        return refusal(in, describe(member) + DIFFERS);
    }

    /** The refusal of a write counts as local, so that the replicas agree on it before they skip the write. */
    private static MalformedValueException refusal(Unpacker in, String reason) {
        return new MalformedValueException(in.position(), reason, null, ProbeScope.checksNewWrite());
    }

    private static boolean isLocal(ClassFile.Use use) {
        return LOCAL.matcher(use.owner() + "." + use.method()).matches();
    }

    /** Constructs two objects, and throws if a member that is not stored may differ between nodes. */
    void check(Unpacker in, Members members, boolean[] stored, Supplier<Object> construct) {
        Object one = new ProbeScope().run(construct);
        Object other = new ProbeScope().run(construct);
        for (int i = 0; i < stored.length; i++) {
            Members.Member member = members.member(i);
            if (!stored[i] && (digest(member, one) != digest(member, other) || hasLocalSource(member.name()))) {
                throw differs(in, member);
            }
        }
        passed = stored;
    }

    private static long digest(Members.Member member, Object owner) {
        return digestOf(member, member.getter().get(owner));
    }

    private static long digestOf(Members.Member member, @Nullable Object value) {
        return value != null && ShapeWalk.isRecursive(member.shape())
                ? Graphs.digest(member.shape(), value)
                : member.shape().fold(value, 0);
    }

    /** Returns whether a constructor without parameters uses a local source directly before it assigns the field. */
    private boolean hasLocalSource(String field) {
        for (Class<?> at = type; at != null && !Classes.isOfJdk(at); at = at.getSuperclass()) {
            boolean local = false;
            for (ClassFile.Use use : constructorOf(at)) {
                boolean assigns = use.opcode() == Opcode.PUTFIELD;
                if (assigns && local && use.name().equals(field)) {
                    return true;
                }
                local = !assigns && (local || isLocal(use));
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

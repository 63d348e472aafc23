package io.muster.cdi.extension.model;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.bytecode.Opcodes;
import io.muster.platform.SerializationConstructors;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Creates proxies of classes, as {@link Proxy} does for interfaces. It writes the class file itself, because a bytecode
 * library could clash with that of the application. No constructor of the class runs.
 */
public final class ClassProxy {
    private static final String SUFFIX = "$$MusterProxy";
    private static final AtomicInteger NUMBERS = new AtomicInteger();
    private static final ClassValue<Generated> CLASSES = new ClassValue<>() {
        @Override
        protected Generated computeValue(Class<?> type) {
            return subclass(
                    type,
                    new Overrides(type)
                            .entryPoints().stream()
                                    .filter(method -> !Modifier.isFinal(method.getModifiers())
                                            && Overrides.isOverridableIn(type, method)
                                            && !isForwardingBridge(method))
                                    .toList());
        }
    };

    // The instructions and the tags of constants, as in the specification of the virtual machine.
    private static final int SYNTHETIC = 0x1000;
    private static final int FIELD = 9;
    private static final int METHOD = 10;
    private static final int INTERFACE_METHOD = 11;

    private final Class<?> type;
    private final String name;
    private final ByteArrayOutputStream pool = new ByteArrayOutputStream();
    private final Map<List<Object>, Integer> constants = new HashMap<>();

    /** A generated subclass. */
    public record Generated(Constructor<?> allocator, Field handler) {
        /** Returns an instance whose overriding methods call a handler. */
        public Object create(InvocationHandler calls) {
            try {
                Object proxy = allocator.newInstance();
                handler.set(proxy, calls);
                return proxy;
            } catch (ReflectiveOperationException e) {
                throw new IllegalArgumentException("cannot create " + handler.getDeclaringClass() + ": " + e, e);
            }
        }
    }

    private ClassProxy(Class<?> type) {
        this.type = type;
        this.name = type.getName().replace('.', '/') + SUFFIX + NUMBERS.incrementAndGet();
    }

    /** Returns an instance of a class or an interface whose methods, except final ones, call a handler. */
    public static Object of(Class<?> type, InvocationHandler handler) {
        if (type.isInterface()) {
            return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type, Marker.class}, handler);
        }
        return CLASSES.get(type).create(handler);
    }

    /** Returns whether the JDK has the module that proxies of classes need. */
    public static boolean isAvailable() {
        return ModuleLayer.boot().findModule(SerializationConstructors.MODULE).isPresent();
    }

    /** Generates a subclass that overrides some methods. */
    public static Generated subclass(Class<?> type, List<Method> methods) {
        try {
            return new ClassProxy(type).generate(methods.toArray(Method[]::new));
        } catch (ReflectiveOperationException | IOException e) {
            throw new IllegalArgumentException("cannot create a proxy of " + type.getName() + ": " + e, e);
        }
    }

    /**
     * Returns whether a method is a bridge that reaches the override of its target. A bridge to an inherited method
     * does not: it calls the code of the superclass.
     */
    public static boolean isForwardingBridge(Method method) {
        try {
            return method.isBridge()
                    && ClassFile.of(method.getDeclaringClass()).uses(Classes.signature(method)).stream()
                            .anyMatch(use -> use.isVirtual() && use.name().equals(method.getName()));
        } catch (IOException unreadable) {
            return false;
        }
    }

    /** Marks the proxies of interfaces. */
    public interface Marker {}

    public static boolean isProxy(Object value) {
        return value instanceof Marker || value.getClass().getName().contains(SUFFIX);
    }

    private Generated generate(Method[] methods) throws ReflectiveOperationException, IOException {
        Class<?> made =
                MethodHandles.privateLookupIn(type, MethodHandles.lookup()).defineClass(classFile(methods));
        made.getField("methods").set(null, methods);
        Constructor<?> allocator = SerializationConstructors.of(made, Object.class.getConstructor());
        return new Generated(allocator, made.getField("handler"));
    }

    private static String descriptor(Method method) {
        return MethodType.methodType(method.getReturnType(), method.getParameterTypes())
                .toMethodDescriptorString();
    }

    private byte[] classFile(Method[] methods) throws IOException {
        ByteArrayOutputStream members = new ByteArrayOutputStream();
        shorts(members, Modifier.PUBLIC | Modifier.FINAL | SYNTHETIC, classNamed(name), classOf(type), 0, 2);
        shorts(members, Modifier.PUBLIC, text("handler"), text(InvocationHandler.class.descriptorString()), 0);
        shorts(members, Modifier.PUBLIC | Modifier.STATIC, text("methods"), text(Method[].class.descriptorString()), 0);
        shorts(members, methods.length);
        for (int i = 0; i < methods.length; i++) {
            byte[] code = code(methods[i], i);
            shorts(members, Modifier.PUBLIC, text(methods[i].getName()), text(descriptor(methods[i])), 1, text("Code"));
            shorts(members, 0, code.length + 12, 8, 1 + 2 * methods[i].getParameterCount(), 0, code.length);
            members.write(code);
            shorts(members, 0, 0);
        }
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        shorts(file, 0xcafe, 0xbabe, 0, 61, constants.size() + 1);
        pool.writeTo(file);
        members.writeTo(file);
        shorts(file, 0);
        return file.toByteArray();
    }

    /** Returns the code of {@code return handler.invoke(this, methods[index], new Object[] {...})}. */
    private byte[] code(Method method, int index) throws IOException {
        ByteArrayOutputStream code = new ByteArrayOutputStream();
        code.write(Opcodes.ALOAD_0);
        emit(
                code,
                Opcodes.GETFIELD,
                member(FIELD, classNamed(name), "handler", InvocationHandler.class.descriptorString()));
        code.write(Opcodes.ALOAD_0);
        emit(code, Opcodes.GETSTATIC, member(FIELD, classNamed(name), "methods", Method[].class.descriptorString()));
        emit(code, Opcodes.SIPUSH, index);
        code.write(Opcodes.AALOAD);
        emit(code, Opcodes.SIPUSH, method.getParameterCount());
        emit(code, Opcodes.ANEWARRAY, classOf(Object.class));
        int local = 1;
        for (int i = 0; i < method.getParameterCount(); i++) {
            Class<?> parameter = method.getParameterTypes()[i];
            code.write(Opcodes.DUP);
            emit(code, Opcodes.SIPUSH, i);
            code.write(Opcodes.ILOAD + kind(parameter));
            code.write(local);
            local += parameter == long.class || parameter == double.class ? 2 : 1;
            if (parameter.isPrimitive()) {
                emit(
                        code,
                        Opcodes.INVOKESTATIC,
                        member(
                                METHOD,
                                classOf(box(parameter)),
                                "valueOf",
                                MethodType.methodType(box(parameter), parameter).descriptorString()));
            }
            code.write(Opcodes.AASTORE);
        }
        MethodType invoke = MethodType.methodType(Object.class, Object.class, Method.class, Object[].class);
        emit(
                code,
                Opcodes.INVOKEINTERFACE,
                member(INTERFACE_METHOD, classOf(InvocationHandler.class), "invoke", invoke.descriptorString()));
        code.write(new byte[] {4, 0});
        Class<?> result = method.getReturnType();
        if (result != void.class) {
            emit(code, Opcodes.CHECKCAST, classOf(box(result)));
        }
        if (result.isPrimitive() && result != void.class) {
            emit(
                    code,
                    Opcodes.INVOKEVIRTUAL,
                    member(METHOD, classOf(box(result)), result + "Value", "()" + result.descriptorString()));
        }
        code.write(result == void.class ? Opcodes.RETURN : Opcodes.IRETURN + kind(result));
        return code.toByteArray();
    }

    /** Returns the offset of a type's load and return opcodes from those of {@code int}. */
    private static int kind(Class<?> type) {
        return type.isPrimitive()
                ? List.of(long.class, float.class, double.class).indexOf(type) + 1
                : 4;
    }

    private static Class<?> box(Class<?> type) {
        return MethodType.methodType(type).wrap().returnType();
    }

    private static void emit(ByteArrayOutputStream code, int instruction, int operand) {
        code.write(instruction);
        shorts(code, operand);
    }

    private static void shorts(ByteArrayOutputStream out, int... values) {
        for (int value : values) {
            out.write(value >> 8);
            out.write(value);
        }
    }

    private int text(String value) throws IOException {
        if (constants.putIfAbsent(List.of(value), constants.size() + 1) == null) {
            pool.write(1);
            new DataOutputStream(pool).writeUTF(value);
        }
        return constants.getOrDefault(List.of(value), 0);
    }

    private int constant(int tag, int... references) {
        List<Object> key = List.of(tag, references[0], references[references.length - 1]);
        if (constants.putIfAbsent(key, constants.size() + 1) == null) {
            pool.write(tag);
            shorts(pool, references);
        }
        return constants.getOrDefault(key, 0);
    }

    private int classNamed(String internalName) throws IOException {
        return constant(7, text(internalName));
    }

    private int classOf(Class<?> named) throws IOException {
        return classNamed(named.getName().replace('.', '/'));
    }

    private int member(int tag, int owner, String member, String descriptor) throws IOException {
        return constant(tag, owner, constant(12, text(member), text(descriptor)));
    }
}

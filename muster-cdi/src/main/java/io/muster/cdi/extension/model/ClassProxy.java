package io.muster.cdi.extension.model;

import static java.lang.constant.ConstantDescs.CD_Object;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.platform.ClassCache;
import io.muster.platform.SerializationConstructors;
import java.io.IOException;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.TypeKind;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Creates proxies of classes, as {@link Proxy} does for interfaces. No constructor of the class runs. */
public final class ClassProxy {
    private static final String SUFFIX = "$$MusterProxy";
    private static final AtomicInteger NUMBERS = new AtomicInteger();
    private static final ClassCache<Generated> CLASSES = new ClassCache<>(type -> subclass(
            type,
            new Overrides(type)
                    .entryPoints().stream()
                            .filter(method -> !Modifier.isFinal(method.getModifiers())
                                    && Overrides.isOverridableIn(type, method)
                                    && !isForwardingBridge(method))
                            .toList()));

    private static final ClassDesc HANDLER = describe(InvocationHandler.class);
    private static final ClassDesc METHODS = describe(Method[].class);
    private static final MethodTypeDesc INVOKE =
            MethodTypeDesc.of(CD_Object, CD_Object, describe(Method.class), CD_Object.arrayType());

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

    private ClassProxy() {}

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
            Class<?> made =
                    MethodHandles.privateLookupIn(type, MethodHandles.lookup()).defineClass(classFile(type, methods));
            made.getField("methods").set(null, methods.toArray(Method[]::new));
            Constructor<?> allocator = SerializationConstructors.of(made, Object.class.getConstructor());
            return new Generated(allocator, made.getField("handler"));
        } catch (ReflectiveOperationException e) {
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

    private static byte[] classFile(Class<?> type, List<Method> methods) {
        ClassDesc proxy = ClassDesc.of(type.getName() + SUFFIX + NUMBERS.incrementAndGet());
        return java.lang.classfile.ClassFile.of().build(proxy, file -> {
            file.withFlags(AccessFlag.PUBLIC, AccessFlag.FINAL, AccessFlag.SYNTHETIC)
                    .withSuperclass(describe(type))
                    .withField("handler", HANDLER, Modifier.PUBLIC)
                    .withField("methods", METHODS, Modifier.PUBLIC | Modifier.STATIC);
            for (int i = 0; i < methods.size(); i++) {
                int index = i;
                Method method = methods.get(index);
                MethodTypeDesc descriptor = MethodTypeDesc.of(
                        describe(method.getReturnType()),
                        Stream.of(method.getParameterTypes())
                                .map(ClassProxy::describe)
                                .toList());
                file.withMethodBody(
                        method.getName(), descriptor, Modifier.PUBLIC, code -> forward(code, proxy, method, index));
            }
        });
    }

    /** Writes {@code return handler.invoke(this, methods[index], new Object[] {...})}. */
    private static void forward(CodeBuilder code, ClassDesc proxy, Method method, int index) {
        code.aload(0).getfield(proxy, "handler", HANDLER).aload(0);
        code.getstatic(proxy, "methods", METHODS).loadConstant(index).aaload();
        code.loadConstant(method.getParameterCount()).anewarray(CD_Object);
        for (int i = 0; i < method.getParameterCount(); i++) {
            Class<?> parameter = method.getParameterTypes()[i];
            code.dup().loadConstant(i).loadLocal(TypeKind.from(parameter), code.parameterSlot(i));
            if (parameter.isPrimitive()) {
                code.invokestatic(box(parameter), "valueOf", MethodTypeDesc.of(box(parameter), describe(parameter)));
            }
            code.aastore();
        }
        code.invokeinterface(HANDLER, "invoke", INVOKE);
        Class<?> result = method.getReturnType();
        if (result != void.class) {
            code.checkcast(box(result));
            if (result.isPrimitive()) {
                code.invokevirtual(box(result), result + "Value", MethodTypeDesc.of(describe(result)));
            }
        }
        code.return_(TypeKind.from(result));
    }

    private static ClassDesc box(Class<?> type) {
        return describe(MethodType.methodType(type).wrap().returnType());
    }

    private static ClassDesc describe(Class<?> type) {
        return ClassDesc.ofDescriptor(type.descriptorString());
    }
}

package io.muster.codec.type;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/**
 * Cached method handles for the members of application classes. This class confines the handling of the
 * {@code Throwable} that handles declare.
 *
 * <p>Each factory throws {@link InaccessibleObjectException} if the class's module is not open to Muster.
 */
public final class MemberAccess {
    private static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();

    private MemberAccess() {}

    /** Reads one field or record component of an object. */
    public interface Getter {
        /** Returns the value, boxed if it is primitive. */
        @Nullable
        Object get(Object target);
    }

    /** Reads a member of the type {@code long}, {@code int} or {@code double}, also without boxing. */
    public interface NumberGetter extends Getter {
        /** Returns the bits of the value. */
        long bits(Object target);

        /** Returns whether the bits are those of a {@code double}, and not an integer. */
        default boolean isDouble() {
            return false;
        }
    }

    private record IntGetter(MethodHandle handle) implements NumberGetter {
        @Override
        public long bits(Object target) {
            try {
                return (int) handle.invokeExact(target);
            } catch (Throwable e) {
                throw unchecked(e);
            }
        }

        @Override
        public Object get(Object target) {
            return (int) bits(target);
        }
    }

    private record DoubleGetter(MethodHandle handle) implements NumberGetter {
        @Override
        public long bits(Object target) {
            try {
                return Double.doubleToRawLongBits((double) handle.invokeExact(target));
            } catch (Throwable e) {
                throw unchecked(e);
            }
        }

        @Override
        public Object get(Object target) {
            return Double.longBitsToDouble(bits(target));
        }

        @Override
        public boolean isDouble() {
            return true;
        }
    }

    /** Reads a member of the type {@code long}, also without boxing. */
    public interface LongGetter extends NumberGetter {
        /** Returns the value without boxing it. */
        long unboxed(Object target);

        @Override
        default long bits(Object target) {
            return unboxed(target);
        }

        @Override
        default Object get(Object target) {
            return unboxed(target);
        }
    }

    /** Sets one field of an object. */
    public interface Setter {
        /** Assigns the field, even if it is final. */
        void set(Object target, @Nullable Object value);
    }

    /** Creates an object from constructor arguments. */
    public interface Factory {
        /** Calls the constructor. */
        Object make(@Nullable Object... arguments);
    }

    /** A reflective lookup that may fail. */
    private interface Find<A extends AccessibleObject> {
        MethodHandle handle(A member) throws IllegalAccessException;
    }

    private static <A extends AccessibleObject> MethodHandle open(A member, Find<A> find) {
        member.setAccessible(true);
        try {
            return find.handle(member);
        } catch (IllegalAccessException e) {
            throw new InaccessibleObjectException(member + ": " + e.getMessage());
        }
    }

    /** Returns a getter that reads a field, whatever its access modifier. */
    public static Getter getter(Field field) {
        return getter(open(field, LOOKUP::unreflectGetter));
    }

    /** Returns a getter that calls a method, whatever its access modifier. */
    public static Getter getter(Method accessor) {
        return getter(open(accessor, LOOKUP::unreflect));
    }

    private static LongGetter longGetter(MethodHandle handle) {
        MethodHandle get = handle.asType(MethodType.methodType(long.class, Object.class));
        return target -> {
            try {
                return (long) get.invokeExact(target);
            } catch (Throwable e) {
                throw unchecked(e);
            }
        };
    }

    private static Getter getter(MethodHandle handle) {
        if (handle.type().returnType() == long.class) {
            return longGetter(handle);
        }
        if (handle.type().returnType() == int.class) {
            return new IntGetter(handle.asType(MethodType.methodType(int.class, Object.class)));
        }
        if (handle.type().returnType() == double.class) {
            return new DoubleGetter(handle.asType(MethodType.methodType(double.class, Object.class)));
        }
        MethodHandle get = handle.asType(MethodType.methodType(Object.class, Object.class));
        return target -> {
            try {
                return (Object) get.invokeExact(target);
            } catch (Throwable e) {
                throw unchecked(e);
            }
        };
    }

    /** Returns a setter that also sets final fields, which decoding must restore. */
    public static Setter setter(Field field) {
        MethodHandle set = open(field, LOOKUP::unreflectSetter)
                .asType(MethodType.methodType(void.class, Object.class, Object.class));
        return (target, value) -> {
            try {
                set.invokeExact(target, value);
            } catch (Throwable e) {
                throw unchecked(e);
            }
        };
    }

    /** Returns a factory that calls a constructor, whatever its access modifier. */
    public static Factory factory(Constructor<?> constructor) {
        constructor.setAccessible(true);
        return new ConstructorFactory(constructor);
    }

    /** Calls a constructor. Its handle is made at the first call, because a service never decodes most of its types. */
    private static final class ConstructorFactory implements Factory {
        private final Constructor<?> constructor;
        // Threads that race make equal handles, and a handle is immutable.
        private @Nullable MethodHandle handle;

        ConstructorFactory(Constructor<?> constructor) {
            this.constructor = constructor;
        }

        @Override
        public Object make(@Nullable Object... arguments) {
            MethodHandle make = handle;
            if (make == null) {
                int count = constructor.getParameterCount();
                make = open(constructor, LOOKUP::unreflectConstructor)
                        .asFixedArity()
                        .asType(MethodType.genericMethodType(count))
                        .asSpreader(Object[].class, count);
                handle = make;
            }
            try {
                return (Object) make.invokeExact(arguments);
            } catch (Throwable e) {
                throw unchecked(e);
            }
        }
    }

    /** Returns a factory that calls a static method without parameters. */
    public static Factory factory(Method method) {
        return factory(open(method, LOOKUP::unreflect));
    }

    /** Returns a factory that calls a handle without parameters. */
    public static Factory factory(MethodHandle handle) {
        MethodHandle make = handle.asType(MethodType.genericMethodType(0));
        return _ -> {
            try {
                return (Object) make.invokeExact();
            } catch (Throwable e) {
                throw unchecked(e);
            }
        };
    }

    private static RuntimeException unchecked(Throwable e) {
        if (e instanceof Error error) {
            throw error;
        }
        return e instanceof RuntimeException runtime ? runtime : new IllegalStateException(e.toString(), e);
    }
}

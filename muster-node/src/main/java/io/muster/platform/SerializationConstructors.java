package io.muster.platform;

import java.lang.reflect.Constructor;

/** Creates objects without running the constructors of their own class, as deserialization does. */
public final class SerializationConstructors {
    /** The module of the JDK that this class needs. A jlink image and the module path often lack it. */
    public static final String MODULE = "jdk.unsupported";

    private SerializationConstructors() {}

    /** Returns a constructor that creates an instance of {@code type} and runs only that of a superclass. */
    public static Constructor<?> of(Class<?> type, Constructor<?> inherited) throws ReflectiveOperationException {
        // A direct reference causes a compiler warning that cannot be suppressed. The boot loader is asked, because
        // the loader of an application server may hide the class.
        Class<?> factory = Class.forName("sun.reflect.ReflectionFactory", true, null);
        return (Constructor<?>) factory.getMethod("newConstructorForSerialization", Class.class, Constructor.class)
                .invoke(factory.getMethod("getReflectionFactory").invoke(null), type, inherited);
    }
}

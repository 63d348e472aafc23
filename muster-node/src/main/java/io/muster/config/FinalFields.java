package io.muster.config;

import io.muster.ServiceException;
import io.muster.codes.ConfigCodes;
import java.lang.invoke.MethodHandles.Lookup;
import java.lang.reflect.Field;

/**
 * Refuses a start if the JVM forbids reflection to set final fields, as it can from JDK 26 on (JEP 500).
 *
 * <p>The check ignores the application's classes, because subclasses and unchecked exceptions appear only at run time.
 * A node that cannot set an exception's fields would also encode it differently from its peers.
 */
public final class FinalFields {
    private FinalFields() {}

    /** Throws {@link ServiceException} unless the caller's module may set final fields. */
    public static void requireSettable(Lookup caller) {
        requireSettable(caller, Probe.class);
    }

    static void requireSettable(Lookup caller, Class<?> probe) {
        try {
            Field field = probe.getDeclaredField("value");
            field.setAccessible(true);
            var _ = caller.unreflectSetter(field);
        } catch (NoSuchFieldException e) {
            throw new IllegalStateException(e);
        } catch (IllegalAccessException refused) {
            Module module = caller.lookupClass().getModule();
            String name = module.isNamed() ? module.getName() : "ALL-UNNAMED";
            throw new ServiceException(
                    ConfigCodes.FINAL_FIELDS,
                    ServiceException.Reason.MISUSE,
                    "this JVM forbids " + (module.isNamed() ? "the module " + name : "code on the class path")
                            + " to set final fields, which Muster does to restore state, arguments and exceptions."
                            + " Pass '--enable-final-field-mutation=" + name + "' to java");
        }
    }

    private static final class Probe {
        @SuppressWarnings("unused") // found by reflection
        private final Object value = new Object();
    }
}

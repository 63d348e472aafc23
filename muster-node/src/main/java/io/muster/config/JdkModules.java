package io.muster.config;

import io.muster.ServiceException;
import io.muster.codes.ConfigCodes;
import java.util.List;
import java.util.stream.Stream;

/** Refuses a start if a jlink image or the module path lacks modules of the JDK that the node would need later. */
public final class JdkModules {
    private JdkModules() {}

    /** Returns whether the application can use a module of the JDK. */
    public static boolean has(String module) {
        return ModuleLayer.boot().findModule(module).isPresent();
    }

    /**
     * Throws {@link ServiceException} unless all modules are present.
     *
     * @param user what needs them
     */
    public static void require(String user, String... modules) {
        List<String> missing = Stream.of(modules).filter(module -> !has(module)).toList();
        if (!missing.isEmpty()) {
            throw new ServiceException(
                    ConfigCodes.MISSING_MODULE,
                    ServiceException.Reason.MISUSE,
                    user + " needs " + String.join(" and ", missing)
                            + " of the JDK. Require it in module-info.java, or pass '--add-modules "
                            + String.join(",", missing) + "' to jlink or java");
        }
    }
}

package io.muster.config;

import io.muster.DeploymentRejectedException;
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
     * Throws {@link DeploymentRejectedException} unless all modules are present.
     *
     * @param user what needs them
     */
    public static void require(String user, String... modules) {
        List<String> missing = Stream.of(modules).filter(module -> !has(module)).toList();
        if (!missing.isEmpty()) {
            throw new DeploymentRejectedException(List.of("MUSTER-1513 " + user + " needs "
                    + String.join(" and ", missing) + " of the JDK. Pass '--add-modules " + String.join(",", missing)
                    + "' to jlink, or on the module path to java"));
        }
    }
}

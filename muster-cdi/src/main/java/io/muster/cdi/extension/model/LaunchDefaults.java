package io.muster.cdi.extension.model;

import io.muster.config.ClusterKeys;
import io.muster.config.StorageKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.Config;
import org.jspecify.annotations.Nullable;

/** The values of unset keys in a test and in Quarkus's development mode, so that neither needs any configuration. */
public final class LaunchDefaults {
    private static final String PRESET = ClusterKeys.PRESET.name();

    /** Matches the configuration keys that show that a node has or expects peers. */
    private static final Pattern TOPOLOGY =
            Pattern.compile("(?i)muster[._](peers|role|node[._]advertise|(discovery|bootstrap)[._].*)");

    private LaunchDefaults() {}

    /** Returns the defaults for the way in which this thread is starting the application. */
    public static Map<String, String> current(Config config) {
        List<String> names = new ArrayList<>();
        config.getPropertyNames().forEach(names::add);
        boolean test = TestRunners.active();
        Map<String, String> defaults = of(
                TestRunners.quarkusMode(),
                test,
                names,
                Objects.toString(config.getConfigValue(PRESET).getValue(), ""));
        if (test) {
            defaults.putAll(ofTest(
                    names,
                    config.getConfigValue(ClusterKeys.CLUSTER_NAME.name()).getValue()));
        }
        return defaults;
    }

    /** A test node with the name of the development node would fence off its SQL steps, and relay its outbox. */
    static Map<String, String> ofTest(Collection<String> names, @Nullable String cluster) {
        return names.stream().anyMatch(TOPOLOGY.asMatchPredicate())
                ? Map.of()
                : Map.of(
                        "muster.cluster.external-name",
                        (cluster == null || cluster.isBlank()
                                        ? "muster"
                                        : cluster.replaceAll("\\s#.*|[\"']", "").strip())
                                + "-test");
    }

    static Map<String, String> of(String quarkusMode, boolean test, Collection<String> names, String preset) {
        boolean development = quarkusMode.equals("DEVELOPMENT");
        boolean single = names.stream().noneMatch(TOPOLOGY.asMatchPredicate());
        Map<String, String> defaults = new HashMap<>();
        if (test || (development && single)) {
            defaults.put(PRESET, test ? "testing" : "development");
        }
        boolean unsetOrDevelopment = preset.isEmpty() || preset.matches("(?i)\\W*dev.*");
        if ((development || quarkusMode.equals("TEST")) && single && unsetOrDevelopment) {
            defaults.put(ClusterKeys.NODE_PORT.name(), "0");
        }
        if (quarkusMode.equals("TEST") && !preset.isEmpty() && unsetOrDevelopment) {
            // The tests would otherwise share the directory of the development node.
            defaults.put(StorageKeys.DATA_DIR.name(), "./data/muster-test");
        }
        if (development) {
            // Shorten the grace period: a request waits for the live reload, which waits for running activities.
            defaults.put("muster.shutdown.grace", "1s");
        }
        return defaults;
    }
}

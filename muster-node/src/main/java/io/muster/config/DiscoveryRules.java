package io.muster.config;

import io.muster.codes.ConfigCodes;
import io.muster.spi.ConfigKey;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Checks the keys for the discovery of peers. */
final class DiscoveryRules {
    private DiscoveryRules() {}

    /**
     * Validates the {@code muster.discovery} settings. Returns true if peers are discovered through SRV records,
     * multicast or the application's own code.
     */
    static boolean check(ConfigValues values) {
        match(
                values,
                ClusterKeys.DISCOVERY_SRV,
                "[\\w-]{1,63}(\\.[\\w-]{1,63}){0,126}\\.?",
                "one DNS name, such as _muster._tcp.example.com");
        match(
                values,
                ClusterKeys.DISCOVERY_SRV_SERVER,
                "([\\w.-]+|\\[[\\p{XDigit}:.]+])(:\\d{1,5})?",
                "host or host:port, with IPv6 in brackets");
        match(
                values,
                ClusterKeys.DISCOVERY_MULTICAST,
                "([\\d.]+|\\[[\\p{XDigit}:]+])(:\\d{1,5})?",
                "a group such as 239.255.77.77:9993");
        values.requireOneOf(ClusterKeys.DISCOVERY_SRV_SERVER, ClusterKeys.DISCOVERY_SRV);
        values.requireOneOf(ClusterKeys.DISCOVERY_MULTICAST_INTERFACE, ClusterKeys.DISCOVERY_MULTICAST);
        List<ConfigKey<?>> sources = Stream.<ConfigKey<?>>of(
                        ClusterKeys.DISCOVERY_DNS,
                        ClusterKeys.DISCOVERY_FILE,
                        ClusterKeys.DISCOVERY_SRV,
                        ClusterKeys.DISCOVERY_MULTICAST,
                        ClusterKeys.DISCOVERY_CUSTOM)
                .filter(key -> key.equals(ClusterKeys.DISCOVERY_CUSTOM)
                        ? values.choice(key).equals("true")
                        : values.explicit(key) != null)
                .toList();
        if (sources.size() > 1) {
            values.error(
                    ConfigCodes.INCONSISTENT,
                    sources.get(1),
                    sources.getFirst().name() + " is also set: choose one of them");
        }
        return !Collections.disjoint(
                sources,
                List.of(ClusterKeys.DISCOVERY_SRV, ClusterKeys.DISCOVERY_MULTICAST, ClusterKeys.DISCOVERY_CUSTOM));
    }

    private static void match(ConfigValues values, ConfigKey<?> key, String pattern, String expected) {
        String value = values.explicit(key);
        if (value != null && !value.matches(pattern)) {
            values.error(
                    ConfigCodes.BAD_VALUE, key, "'" + ConfigText.shown(value) + "' is not valid: give " + expected);
        }
    }
}

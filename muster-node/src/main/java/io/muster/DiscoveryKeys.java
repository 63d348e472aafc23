package io.muster;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** The part of {@link ConfigKeys} for discovery by SRV records, multicast and the application's code. */
final class DiscoveryKeys {
    static final ConfigKeys.Key SRV =
            key("srv", "Fully qualified DNS name whose SRV records list the peers; see [Discovery](discovery.md).");
    private static final ConfigKeys.Key SERVER =
            key("srv-server", "Name server for the SRV records, as `host` or `host:port`, in place of the system's.");
    static final ConfigKeys.Key MULTICAST =
            key("multicast", "Multicast group in which nodes announce themselves, such as `239.255.77.77:9993`.");
    private static final ConfigKeys.Key INTERFACE = key(
            "multicast-interface",
            "Network interface for multicast. Without it, that of `muster.node.host`, or else the system's choice.");
    static final ConfigKeys.Key CUSTOM = new ConfigKeys.Key(
            "muster.discovery.custom",
            ConfigKeys.Type.CHOICE,
            0,
            0,
            List.of("false", "true"),
            ConfigKeys.Default.computed("none"),
            "Whether the application's `PeerDiscovery` bean is used. Required if there is one.");
    static final List<ConfigKeys.Key> ALL = List.of(SRV, SERVER, MULTICAST, INTERFACE, CUSTOM);

    private DiscoveryKeys() {}

    private static ConfigKeys.Key key(String name, String meaning) {
        return new ConfigKeys.Key(
                "muster.discovery." + name,
                ConfigKeys.Type.TEXT,
                0,
                0,
                List.of(),
                ConfigKeys.Default.computed("none"),
                meaning);
    }

    /** Checks these keys, and returns whether one of them enables discovery. */
    static boolean read(ConfigValues values) {
        match(
                values,
                SRV,
                "[\\w-]{1,63}(\\.[\\w-]{1,63}){0,126}\\.?",
                "one DNS name, such as _muster._tcp.example.com");
        match(
                values,
                SERVER,
                "([\\w.-]+|\\[[\\p{XDigit}:.]+])(:\\d{1,5})?",
                "host or host:port, with IPv6 in brackets");
        match(values, MULTICAST, "([\\d.]+|\\[[\\p{XDigit}:]+])(:\\d{1,5})?", "a group such as 239.255.77.77:9993");
        SecurityKeys.needs(values, SERVER, SRV);
        SecurityKeys.needs(values, INTERFACE, MULTICAST);
        List<ConfigKeys.Key> sources = Stream.of(
                        ConfigKeys.DISCOVERY_DNS, ConfigKeys.DISCOVERY_FILE, SRV, MULTICAST, CUSTOM)
                .filter(key -> key.equals(CUSTOM) ? values.choice(key).equals("true") : values.set(key) != null)
                .toList();
        if (sources.size() > 1) {
            values.error(1509, sources.get(1), sources.getFirst().name() + " is also set: choose one of them");
        }
        return !Collections.disjoint(sources, ALL);
    }

    private static void match(ConfigValues values, ConfigKeys.Key key, String pattern, String expected) {
        String value = values.set(key);
        if (value != null && !value.matches(pattern)) {
            values.error(1502, key, "'" + ConfigText.shown(value) + "' is not valid: give " + expected);
        }
    }
}

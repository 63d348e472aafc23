package io.muster.service.management.internal;

import io.muster.ConfigKeys;
import io.muster.MusterConfig;
import io.muster.service.management.Setting;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Lists the settings of a configuration whose sources are not known, such as one from the builder. The list has the
 * settings that are still held by property name, and the identity and timing of the node.
 */
final class BuilderSettings {
    private BuilderSettings() {}

    static List<Setting> of(MusterConfig config) {
        Map<String, Object> values = new TreeMap<>(config.beans());
        values.put(ConfigKeys.PRESET.name(), config.preset().name().toLowerCase(Locale.ROOT));
        values.put(ConfigKeys.CLUSTER_NAME.name(), config.node().clusterName());
        values.put(ConfigKeys.NODE_ID.name(), config.node().id());
        values.put(ConfigKeys.NODE_PORT.name(), config.node().port());
        values.put(ConfigKeys.ELECTION_TIMEOUT.name(), config.timing().electionTimeout());
        values.put(ConfigKeys.HEARTBEAT_INTERVAL.name(), config.timing().heartbeatInterval());
        values.put("muster.data.dir", Objects.toString(config.storage().dataDirectory(), ConfigKeys.MEMORY));
        ConfigKeys.all().stream().filter(ConfigKeys.Key::secret).forEach(key -> values.replace(key.name(), "***"));
        return values.entrySet().stream()
                .map(each -> new Setting(each.getKey(), each.getValue().toString(), "builder"))
                .toList();
    }
}

package io.muster.service.collection.internal;

import io.muster.service.collection.ReplicatedObject;
import io.muster.service.collection.ReplicatedQueue;
import io.muster.spi.Telemetry;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** Registers the gauges of each collection when this node first creates a view of it. This class is thread-safe. */
final class CollectionGauges {
    private static final int NAMES_MAX = 100;

    /**
     * The collection names that get gauges. Other names would need escapes, which monitoring libraries treat
     * differently.
     */
    private static final Pattern LABEL = Pattern.compile("[A-Za-z0-9_.:/-]{1,64}");

    private final Telemetry telemetry;
    private final DataTable table;
    private final Set<String> names = ConcurrentHashMap.newKeySet();

    CollectionGauges(Telemetry telemetry, DataTable table) {
        this.telemetry = telemetry;
        this.table = table;
    }

    void add(ReplicatedObject<?> view) {
        String name = view.name();
        boolean queue = view instanceof ReplicatedQueue;
        if ((queue || view instanceof Map || view instanceof Iterable)
                && names.size() < NAMES_MAX
                && !names.contains(name)
                && LABEL.matcher(name).matches()) {
            register(name, queue);
        }
    }

    private synchronized void register(String name, boolean queue) {
        if (names.size() >= NAMES_MAX || !names.add(name)) {
            return;
        }
        String label = "{collection=\"" + name + "\"}";
        telemetry.gauge(
                "muster_collection_entries" + label, () -> table.usage(name).entries());
        telemetry.gauge(
                "muster_collection_bytes" + label, () -> table.usage(name).bytes());
        if (queue) {
            telemetry.gauge(
                    "muster_collection_taken" + label, () -> table.usage(name).taken());
        }
    }
}

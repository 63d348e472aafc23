package io.muster;

import io.muster.ConfigKeys.Default;
import io.muster.ConfigKeys.Key;
import io.muster.ConfigKeys.Type;
import java.util.List;

/** The part of {@link ConfigKeys} that configures the services: locks, collections, schedules and what builds on them. */
final class ServiceKeys {
    static final List<Key> ALL = List.of(
            new Key(
                    "muster.lease.ttl",
                    Type.DURATION,
                    1,
                    366L * 24 * 3600 * 1000,
                    List.of(),
                    Default.computed("3 T"),
                    "Time without a renewal after which a node loses its locks, singletons and schedules."),
            new Key(
                    "muster.scheduling.adopt",
                    Type.CHOICE,
                    0,
                    0,
                    List.of("true", "false"),
                    Default.of("false"),
                    "Whether methods with the schedule annotations of Helidon or Jakarta run on one node only."));

    private ServiceKeys() {}
}

package io.muster;

import java.util.List;

/** The part of {@link ConfigKeys} that configures the services. */
final class ServiceKeys {
    static final List<ConfigKeys.Key> ALL = List.of(
            new ConfigKeys.Key(
                    "muster.services",
                    ConfigKeys.Type.TEXT,
                    0,
                    0,
                    List.of(),
                    ConfigKeys.Default.computed("those that the application declares or injects"),
                    "Further services to run, such as `locks,collections`. Needed only for a service that the"
                            + " application looks up at run time."),
            new ConfigKeys.Key(
                    "muster.lease.ttl",
                    ConfigKeys.Type.DURATION,
                    100,
                    366L * 24 * 3600 * 1000,
                    List.of(),
                    ConfigKeys.Default.computed("3 T"),
                    "Time without a renewal after which a node loses its locks, singletons and schedules."),
            new ConfigKeys.Key(
                    "muster.shutdown.grace",
                    ConfigKeys.Type.DURATION,
                    0,
                    24L * 3600 * 1000,
                    List.of(),
                    ConfigKeys.Default.of("15s"),
                    "Time that running activities, entity calls, singletons, scheduled runs and consumers get to finish"
                            + " at a graceful shutdown. `muster.shutdown.timeout` starts afterwards."),
            new ConfigKeys.Key(
                    "muster.collections.max-bytes",
                    ConfigKeys.Type.SIZE,
                    1L << 10,
                    1L << 40,
                    List.of(),
                    ConfigKeys.Default.of("128MiB"),
                    "Maximum size of all collections: their keys and values, plus 256 bytes for each entry."),
            new ConfigKeys.Key(
                    "muster.topics.max-bytes",
                    ConfigKeys.Type.SIZE,
                    1L << 10,
                    1L << 40,
                    List.of(),
                    ConfigKeys.Default.of("128MiB"),
                    "Maximum size of all durable topics: their messages, plus 128 bytes for each."),
            new ConfigKeys.Key(
                    "muster.scheduling.after-recovery",
                    ConfigKeys.Type.CHOICE,
                    0,
                    0,
                    List.of("skip", "run"),
                    ConfigKeys.Default.of("skip"),
                    "What schedules do with occurrences from before a restore or a forced new cluster that have no"
                            + " record."),
            new ConfigKeys.Key(
                    "muster.scheduling.adopt",
                    ConfigKeys.Type.CHOICE,
                    0,
                    0,
                    List.of("true", "false"),
                    ConfigKeys.Default.of("false"),
                    "Whether methods with the schedule annotations of Helidon or Jakarta run on one node only."),
            new ConfigKeys.Key(
                    "muster.workflow.verify",
                    ConfigKeys.Type.CHOICE,
                    0,
                    0,
                    List.of("true", "false"),
                    ConfigKeys.Default.of("false"),
                    "Whether a starting node stays unready until its code replays all open workflows."));

    private ServiceKeys() {}
}

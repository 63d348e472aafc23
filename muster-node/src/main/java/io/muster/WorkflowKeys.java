package io.muster;

import java.util.List;

/** The part of {@link ConfigKeys} that tells where workflows run and are kept. */
final class WorkflowKeys {
    static final List<ConfigKeys.Key> ALL = List.of(
            new ConfigKeys.Key(
                    "muster.workflow.store",
                    ConfigKeys.Type.CHOICE,
                    0,
                    0,
                    List.of("heap", "mvstore"),
                    ConfigKeys.Default.of("heap"),
                    "Where this node keeps closed workflow executions. `mvstore` needs the module `muster-mvstore`."),
            new ConfigKeys.Key(
                    "muster.workflow.store-max-bytes",
                    ConfigKeys.Type.SIZE,
                    0,
                    1L << 40,
                    List.of(),
                    ConfigKeys.Default.computed("1GiB with a store, otherwise the shard's previous value"),
                    "Size of the closed executions in one shard that does not count against `muster.shard.max-bytes`."),
            new ConfigKeys.Key(
                    "muster.workflow.max-activities",
                    ConfigKeys.Type.INTEGER,
                    1,
                    100_000,
                    List.of(),
                    ConfigKeys.Default.of("256"),
                    "Activities that run on this node at once. One that waits for a Muster service does not count."),
            new ConfigKeys.Key(
                    "muster.workflow.engine",
                    ConfigKeys.Type.CHOICE,
                    0,
                    0,
                    List.of("muster", "temporal"),
                    ConfigKeys.Default.of("muster"),
                    "Where new workflow executions start. Existing ones stay where they began."),
            new ConfigKeys.Key(
                    "muster.temporal.target",
                    ConfigKeys.Type.TEXT,
                    0,
                    0,
                    List.of(),
                    ConfigKeys.Default.computed("none"),
                    "`host:port` of a Temporal server. Needs the module `muster-temporal`."),
            new ConfigKeys.Key(
                    "muster.temporal.namespace",
                    ConfigKeys.Type.TEXT,
                    0,
                    0,
                    List.of(),
                    ConfigKeys.Default.of("default"),
                    "Temporal namespace of the workflows, which must exist."),
            new ConfigKeys.Key(
                    "muster.temporal.task-queue",
                    ConfigKeys.Type.TEXT,
                    0,
                    0,
                    List.of(),
                    ConfigKeys.Default.computed("`muster.cluster.name`"),
                    "Temporal task queue of the workflows and activities."),
            new ConfigKeys.Key(
                    "muster.temporal.tls",
                    ConfigKeys.Type.CHOICE,
                    0,
                    0,
                    List.of("true", "false"),
                    ConfigKeys.Default.computed("true with an API key or a TLS file, otherwise false"),
                    "Whether the connection to Temporal uses TLS."),
            new ConfigKeys.Key(
                    "muster.temporal.tls-ca",
                    ConfigKeys.Type.PATH,
                    0,
                    0,
                    List.of(),
                    ConfigKeys.Default.computed("those of the JDK"),
                    "PEM file with the CAs that may sign the certificate of Temporal's server."),
            new ConfigKeys.Key(
                    "muster.temporal.tls-certificate",
                    ConfigKeys.Type.PATH,
                    0,
                    0,
                    List.of(),
                    ConfigKeys.Default.computed("none"),
                    "PEM file with the client certificate for Temporal, followed by any intermediates."),
            new ConfigKeys.Key(
                    "muster.temporal.tls-key",
                    ConfigKeys.Type.PATH,
                    0,
                    0,
                    List.of(),
                    ConfigKeys.Default.computed("none"),
                    "PEM file with the unencrypted PKCS #8 key of that certificate."),
            new ConfigKeys.Key(
                    "muster.temporal.api-key",
                    ConfigKeys.Type.TEXT,
                    0,
                    0,
                    List.of(),
                    ConfigKeys.Default.computed("none"),
                    "API key that each request to Temporal carries."));

    private WorkflowKeys() {}
}

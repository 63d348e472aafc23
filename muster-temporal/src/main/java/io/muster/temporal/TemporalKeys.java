package io.muster.temporal;

import io.muster.config.KeyDeclarations;
import io.muster.config.ModuleKeys;
import io.muster.spi.ConfigKey;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The configuration keys of the connection to Temporal, besides its address. */
public final class TemporalKeys implements ModuleKeys {
    private static final KeyDeclarations KEYS = new KeyDeclarations();

    public static final ConfigKey<String> NAMESPACE = KEYS.text("muster.temporal.namespace")
            .byDefault("default")
            .describe("Temporal namespace of the workflows, which must exist.");

    public static final ConfigKey<Optional<String>> TASK_QUEUE = KEYS.text("muster.temporal.task-queue")
            .optional("`muster.cluster.external-name`")
            .describe("Temporal task queue of the workflows and activities.");

    public static final ConfigKey<Optional<Boolean>> TLS = KEYS.flag("muster.temporal.tls")
            .optional("true with an API key or a TLS file, otherwise false")
            .describe("Whether the connection to Temporal uses TLS.");

    public static final ConfigKey<Optional<Path>> TLS_CA = KEYS.path("muster.temporal.tls-ca")
            .optional("those of the JDK")
            .describe("PEM file with the CAs that may sign the certificate of Temporal's server.");

    public static final ConfigKey<Optional<Path>> TLS_CERTIFICATE = KEYS.path("muster.temporal.tls-certificate")
            .optional()
            .describe("PEM file with the client certificate for Temporal, followed by any intermediates.");

    public static final ConfigKey<Optional<Path>> TLS_KEY = KEYS.path("muster.temporal.tls-key")
            .optional()
            .describe("PEM file with the unencrypted PKCS #8 key of that certificate.");

    public static final ConfigKey<Optional<String>> API_KEY =
            KEYS.text("muster.temporal.api-key").optional().describe("API key that each request to Temporal carries.");

    @Override
    public List<ConfigKey<?>> keys() {
        return KEYS.all();
    }
}

package io.muster.config;

import io.muster.spi.ConfigKey;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The modules that declare keys of their own.
 *
 * <p>One configuration may serve programs with different modules, so the names of an absent module stay valid. The
 * classes are found by name: a jar that was merged without its service files would silently lose keys.
 */
enum OptionalModule {
    SERVICES("io.muster.service.internal.config.ServiceKeys", """
            shutdown.grace management.admin-token management.monitor-token management.changes-per-minute
            management.reads-per-minute management.tokens-file management.jwt.keys management.jwt.issuer
            management.jwt.audience management.jwt.roles-claim management.jwt.max-lifetime alerts.webhook-url
            alerts.webhook-token alerts.events alerts.attempts backup.target-timeout backup.cron backup.directory
            backup.keep lease.ttl collections.max-bytes topics.max-bytes scheduling.after-recovery workflow.verify
            workflow.store workflow.store-max-bytes workflow.max-activities workflow.engine temporal.target shards
            shard.max-bytes shard.weight shard.rebalance-delay shard.rebalance-interval shard.handover-timeout
            placement.replicas placement.zone-prefix placement.grace placement.drain sql.create-tables
            """),
    CDI("io.muster.cdi.extension.model.CdiKeys", """
            checks.determinism services scheduling.adopt sql.data-source
            """),
    TEMPORAL("io.muster.temporal.TemporalKeys", """
            temporal.namespace temporal.task-queue temporal.tls temporal.tls-ca temporal.tls-certificate
            temporal.tls-key temporal.api-key
            """);

    private final String className;
    private final String names;

    OptionalModule(String className, String names) {
        this.className = className;
        this.names = names;
    }

    /** Returns the module's keys. If the loader lacks the module, they are placeholders that accept any text. */
    ModuleKeys load(ClassLoader loader) {
        try {
            return Class.forName(className, true, loader)
                    .asSubclass(ModuleKeys.class)
                    .getConstructor()
                    .newInstance();
        } catch (ClassNotFoundException absent) {
            return new Placeholders();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot create " + className + ": use one version of all Muster jars", e);
        }
    }

    private final class Placeholders implements ModuleKeys {
        @Override
        public List<ConfigKey<?>> keys() {
            return Stream.of(names.strip().split("\\s+", -1))
                    .<ConfigKey<?>>map(name -> key("muster." + name))
                    .toList();
        }

        @Override
        public @Nullable ConfigKey<?> familyKey(String name) {
            return OptionalModule.this == SERVICES && name.matches("muster\\.(queue|shard-group|entity)\\..+")
                    ? key(name)
                    : null;
        }

        private ConfigKey<?> key(String name) {
            String module = "muster-" + name().toLowerCase(Locale.ROOT);
            return new KeyDeclarations().text(name).optional().describe("Has no effect without `" + module + "`.");
        }
    }
}

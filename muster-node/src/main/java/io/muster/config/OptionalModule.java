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
            shutdown.grace=15s cluster.external-name problems.stuck-after=45s
            management.admin-token management.monitor-token management.changes-per-minute=120
            management.reads-per-minute=0 management.allow-writes=false management.allow-unmasked=false
            management.tokens-file management.jwt.keys management.jwt.issuer
            management.jwt.audience management.jwt.roles-claim=groups management.jwt.max-lifetime=24h
            alerts.webhook-url alerts.webhook-token alerts.events alerts.attempts=10 backup.target-timeout=1h
            backup.cron backup.directory backup.keep=7 locks.release-at-close=false
            lease.ttl collections.max-bytes=128MiB
            topics.max-bytes=128MiB scheduling.after-recovery=skip workflow.store=heap
            workflow.store-max-bytes workflow.when-full=evict workflow.max-activities=256 workflow.burst-activities=8
            workflow.engine=muster temporal.target shards=12
            shard.max-bytes=32MiB shard.weight=1 shard.rebalance-delay=10s shard.rebalance-interval=1s
            shard.handover-timeout=2s placement.replicas=3 placement.zone-prefix=zone placement.grace=5m
            placement.drain=false sql.create-tables=true
            """),
    CDI("io.muster.cdi.extension.model.CdiKeys", """
            checks.determinism=error node.local services scheduling.adopt=false sql.data-source
            """),
    TEMPORAL("io.muster.temporal.TemporalKeys", """
            temporal.namespace=default temporal.task-queue temporal.tls temporal.tls-ca temporal.tls-certificate
            temporal.tls-key temporal.api-key
            """);

    private final String className;

    /**
     * The module's configuration keys, separated by white space. Each is written as {@code name} or {@code
     * name=default}, without the prefix {@code muster.}.
     */
    private final String names;

    OptionalModule(String className, String names) {
        this.className = className;
        this.names = names;
    }

    /**
     * Loads this module's configuration keys. If the class loader cannot find the module, returns placeholder keys that
     * accept any value.
     */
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
                    .map(entry -> entry.split("=", 2))
                    .<ConfigKey<?>>map(entry -> key("muster." + entry[0], entry.length > 1 ? entry[1] : null))
                    .toList();
        }

        @Override
        public @Nullable ConfigKey<?> familyKey(String name) {
            return OptionalModule.this == SERVICES && name.matches("muster\\.(queue|shard-group|entity)\\..+")
                    ? key(name, null)
                    : null;
        }

        private ConfigKey<?> key(String name, @Nullable String defaultValue) {
            String module = "muster-" + name().toLowerCase(Locale.ROOT);
            KeyDeclarations.Builder<String> key = new KeyDeclarations().text(name);
            return (defaultValue == null ? key.optional() : key.byDefault(defaultValue))
                    .describe("Has no effect without `" + module + "`.");
        }
    }
}

package io.muster.cdi.extension.model;

import io.muster.MusterConfig;
import io.muster.config.KeyDeclarations;
import io.muster.config.ModuleKeys;
import io.muster.spi.ConfigKey;
import java.util.List;
import java.util.Optional;

/** The configuration keys of the CDI binding. */
public final class CdiKeys implements ModuleKeys {
    private static final KeyDeclarations KEYS = new KeyDeclarations();

    public static final ConfigKey<String> CHECKS_DETERMINISM = KEYS.choice("muster.checks.determinism", "error", "warn")
            .byDefault("error")
            .describe("Effect of a finding that can fork or lose data, unless `@DeterminismReviewed` acknowledges it:"
                    + " `error` fails the deployment, `warn` only logs it.");

    public static final ConfigKey<Optional<String>> NODE_LOCAL = KEYS.text("muster.node.local")
            .optional()
            .describe("Class path files and properties that differ between nodes and do not affect the state, such as"
                    + " `tls/node.p12,shop.zone`. They do not belong to the release of replicated beans.");

    public static final ConfigKey<Optional<String>> SERVICES = KEYS.text("muster.services")
            .optional("those that the application declares or injects")
            .describe("Further services to run, such as `locks,collections`. Needed only for a service that the"
                    + " application looks up at run time.");

    public static final ConfigKey<Boolean> SCHEDULING_ADOPT = KEYS.flag("muster.scheduling.adopt")
            .byDefault("false")
            .describe("Whether methods with the schedule annotations of Helidon or Jakarta run on one node only.");

    public static final ConfigKey<Optional<String>> SQL_DATA_SOURCE = KEYS.text("muster.sql.data-source")
            .optional("the runtime's default")
            .describe("Bean name or JNDI name of the `DataSource` for the outbox and for methods with `sql = true`.");

    /** Returns whether a mistake that loses or forks data is only logged. */
    public static boolean onlyWarns(MusterConfig config) {
        return config.get(CHECKS_DETERMINISM).equals("warn");
    }

    @Override
    public List<ConfigKey<?>> keys() {
        return KEYS.all();
    }
}

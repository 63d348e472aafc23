package io.muster.cdi.service;

import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.Preset;
import io.muster.cdi.extension.model.Addon;
import io.muster.cdi.extension.model.LaunchDefaults;
import io.muster.release.OpenWork;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.internal.ServiceModule;
import io.muster.service.management.Setting;
import io.muster.service.management.internal.ManagementApi;
import io.muster.service.management.internal.Probes;
import io.muster.service.workflow.internal.WorkflowClient;
import io.muster.spi.BackupTarget;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.inject.Inject;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.ConfigValue;
import org.jspecify.annotations.Nullable;

/** Gives producers, interceptors and the management API access to the running services. */
@ApplicationScoped
public class ServiceRuntime implements OpenWork, Addon.Health {
    private volatile @Nullable ServiceDeployment deployment;
    private volatile @Nullable Services services;
    private volatile @Nullable ManagementApi management;

    /** Injected, so that a container that removes unused beans keeps them. */
    @Inject
    @Any
    @Nullable
    Instance<BackupTarget> backupTargets;

    /** Called by the container. */
    public ServiceRuntime() {}

    void declare(ServiceDeployment prepared) {
        deployment = prepared;
    }

    void set(Services running, BeanContainer container) {
        Objects.requireNonNull(backupTargets).forEach(running::addBackupTarget);
        Config config = ConfigProvider.getConfig();
        Map<String, String> defaults = LaunchDefaults.current(config);
        ManagementApi api = new ManagementApi(
                running,
                key -> setting(config, key)
                        .or(() -> Optional.ofNullable(defaults.get(key))
                                .map(value -> new Setting(key, value, "default"))));
        management = api;
        services = running;
        if (running.node().config().preset() == Preset.DEVELOPMENT) {
            HttpAddress.of(key -> setting(config, key).map(Setting::value), container)
                    .ifPresent(address -> api.logDashboard(address.port(), address.root()));
        }
    }

    @Override
    public Optional<String> unready() {
        Services running = services;
        return running == null ? Optional.empty() : Probes.unready(running);
    }

    @Override
    public Map<String, Optional<String>> notes() {
        return Map.of("stalled", stall(), "tasksNotRunning", tasksNotRunning());
    }

    @Override
    public void replay(OpenWork.Listener listener) {
        if (services().runs(Service.WORKFLOWS)) {
            ((WorkflowClient) services().workflows()).replayLocally(listener);
        }
    }

    /** Describes the first relay of this node that makes no progress, if there is one. */
    private Optional<String> stall() {
        Services running = services;
        return running == null ? Optional.empty() : running.stalls().stream().findFirst();
    }

    /**
     * Returns how many singletons, schedules and consumers run on no node, by kind and state. Their names are omitted,
     * because they are not public.
     */
    private Optional<String> tasksNotRunning() {
        Services running = services;
        if (running == null
                || !running.runs(Service.LOCKS)
                || running.node().config().client()) {
            return Optional.empty();
        }
        try {
            Map<String, Integer> counts = new TreeMap<>();
            running.tasks()
                    .notRunning()
                    .forEach(task -> counts.merge(task.state() + " " + task.kind(), 1, Integer::sum));
            return counts.isEmpty()
                    ? Optional.empty()
                    : Optional.of(counts.toString().toLowerCase(Locale.ROOT));
        } catch (MusterException notReadable) {
            return Optional.empty();
        }
    }

    private static Optional<Setting> setting(Config config, String key) {
        ConfigValue found = config.getConfigValue(key);
        return Optional.ofNullable(found.getValue())
                .filter(value -> !value.isEmpty())
                .map(value -> new Setting(key, value, String.valueOf(found.getSourceName())));
    }

    /** Returns the object to inject for a part of the services. A replayed write may use some before the start. */
    <T> T handle(Function<Services, T> part) {
        ServiceDeployment started = ServiceModule.started(deployment);
        return started.handle(() -> part.apply(started.services()));
    }

    /** Returns the management API, or throws {@link NotReadyException} before the node has started. */
    public ManagementApi management() {
        services();
        return Objects.requireNonNull(management);
    }

    /** Returns the services, or throws {@link NotReadyException} before the node has started. */
    public Services services() {
        return ServiceModule.started(services);
    }
}

package io.muster.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.muster.ApplyContext;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.StateMachine;
import io.muster.spi.ConfigKey;
import io.muster.testing.scale.Timeouts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the files in {@code config/deploy} with the keys and metrics that Muster has. */
@Tag("slow")
class DeploymentFilesTest {
    private static final Path FILES = Path.of("../config/deploy");

    /** A state machine that muster.release covers. */
    public static final class Versioned implements StateMachine<String, String> {
        @Override
        public String apply(String command, ApplyContext context) {
            return command;
        }

        @Override
        public String codeVersion() {
            return "1";
        }
    }

    private static Set<String> find(String regex, Path... files) throws IOException {
        Set<String> found = new TreeSet<>();
        for (Path file : files) {
            Pattern.compile(regex)
                    .matcher(Files.readString(file))
                    .results()
                    .forEach(match -> found.add(match.group(1)));
        }
        assertFalse(found.isEmpty(), regex);
        return found;
    }

    @Test
    void deploymentFilesUseOnlyKnownConfigurationKeys() throws IOException {
        Set<String> names = find(
                "(MUSTER_[A-Z_]+|(?<![\\w/-])muster(\\.[a-z][a-z-]*)+)",
                FILES.resolve("Dockerfile"),
                FILES.resolve("compose.yaml"),
                FILES.resolve("kubernetes.yaml"),
                FILES.resolve("alerts.yaml"));
        for (ConfigKey<?> key : KeyCatalog.all()) {
            names.remove(key.name());
            names.remove(ConfigValues.variable(key));
        }
        assertEquals(Set.of(), names);
    }

    @Test
    void everyPodHasTheSettingsOfTheRestrictedStandard() throws IOException {
        List<String> pods = Stream.of(
                        Files.readString(FILES.resolve("kubernetes.yaml")).split("(?m)^---$"))
                .filter(object -> object.contains("containers:"))
                .toList();
        assertEquals(2, pods.size());
        for (String setting : List.of(
                "runAsNonRoot: true", "type: RuntimeDefault", "allowPrivilegeEscalation: false", "drop: [\"ALL\"]")) {
            assertTrue(pods.stream().allMatch(pod -> pod.contains(setting)), setting);
        }
    }

    @Test
    void theDockerfileRunsInTheDefaultShell() throws IOException {
        Path file = FILES.resolve("Dockerfile");
        assertFalse(find("(?m)^([A-Z]+) ", file).contains("SHELL"));
        assertFalse(Files.readString(file).replaceAll("#.*|bash -c '[^']*'", "").contains("/dev/tcp"));
    }

    @Test
    void everyMetricInTheAlertsAndTheDashboardExistsOnARunningNode() throws IOException {
        Set<String> names =
                find("(muster_[a-z_]+)", FILES.resolve("alerts.yaml"), FILES.resolve("grafana-dashboard.json"));
        // MetricsCatalogRealTimeTest compares the page's catalog with a whole cluster.
        String prose =
                Files.readString(Path.of("../src/site/markdown/telemetry.md")).split("## Catalog", -1)[0];
        Pattern.compile("muster_[a-z_]+").matcher(prose).results().forEach(name -> names.add(name.group()));
        // Only a node with a certificate has this one.
        names.remove("muster_tls_certificate_expiry_seconds");
        // These exist only after a write has changed.
        names.remove("muster_forked_write");
        names.remove("muster_replayed_write");
        // This module cannot start the services, which add metrics of their own.
        try (Stream<Path> sources = Files.walk(Path.of("../muster-services/src/main/java"))) {
            names.removeAll(find(
                    "\"(muster_[a-z_]+)", sources.filter(Files::isRegularFile).toArray(Path[]::new)));
        }
        try (MusterNode node = MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n1")
                .port(0)
                .memory()
                .group("default", new Versioned())
                .property("muster.release", "auto")
                .property("muster.auth.secret", "a secret for the deployment test only")
                .start()) {
            for (String metric : node.metrics().keySet()) {
                names.remove(metric.replaceFirst("\\{.*", ""));
                names.remove(metric.replaceFirst("_count$", ""));
            }
        }
        assertEquals(Set.of(), names);
    }

    @Test
    @Tag("deep")
    @Tag("external")
    void promtoolAcceptsTheAlertRulesAndTheDashboardQueries(@TempDir Path temp) throws Exception {
        Optional<Path> promtool = Stream.of(
                        System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(directory -> Path.of(directory, "promtool"))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(promtool.isPresent(), "promtool is not on the PATH, so the alert rules were not checked");
        StringBuilder queries = new StringBuilder("groups:\n- name: dashboard\n  rules:\n");
        for (String query : find("\"expr\": (\".*\"), \"legendFormat", FILES.resolve("grafana-dashboard.json"))) {
            queries.append("  - record: panel\n    expr: ")
                    .append(query.replace("$__rate_interval", "1m"))
                    .append('\n');
        }
        Path dashboard = Files.writeString(temp.resolve("dashboard.yaml"), queries);
        run(temp, promtool.get(), "check", "rules", FILES.resolve("alerts.yaml"));
        run(temp, promtool.get(), "check", "rules", dashboard);
        run(temp, promtool.get(), "test", "rules", "src/test/resources/deploy/alerts-test.yaml");
    }

    private static void run(Path temp, Object... command) throws Exception {
        Path output = temp.resolve("output");
        Process process = new ProcessBuilder(
                        Stream.of(command).map(String::valueOf).toList())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(process.waitFor(Timeouts.scale(30), TimeUnit.SECONDS));
            assertEquals(0, process.exitValue(), Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
    }
}

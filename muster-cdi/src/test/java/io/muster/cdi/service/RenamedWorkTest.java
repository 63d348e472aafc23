package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.DeploymentRejectedException;
import io.muster.cdi.Container;
import io.muster.cdi.Warnings;
import io.muster.service.Services;
import io.muster.service.internal.builds.StoredName;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deploys refactored builds on real nodes. Each build is compiled, so that it lacks the classes of the others. */
@Tag("slow")
class RenamedWorkTest {
    private static final String CODE = "MUSTER-0979";
    private static final String IMPORTS = """
            package shop;
            import io.muster.*;
            import io.muster.cdi.*;
            import io.muster.service.collection.*;
            import io.muster.service.entity.*;
            import io.muster.service.schedule.*;
            import io.muster.service.topic.*;
            import io.muster.service.workflow.*;
            import jakarta.inject.*;
            """;

    /** A refactoring changes each name with a {@code #}. A comment marks the place for the remedy of that name. */
    private static final String TASKS = """
            /*drop*/ public static class Billing# {
                @TopicConsumer(/*Billing.charge*/ topic = "orders") void charge(String order) {}
                @ClusterScheduled(/*Billing.pay*/ every = "1h") void pay() {}
            }
            """;

    private static final String JOB =
            "public static class Mailer { @Job(/*Mailer.send*/) public void send#(String to) {} }";
    private static final String ALL = TASKS + JOB + """
            @ClusterSingleton(/*Pulse*/) public static class Pulse# implements SingletonTask {
                public void run(SingletonContext context) {}
            }
            @Workflow(/*Sale*/) public static class Sale# implements WorkflowCode<String, String> {
                public String run(String input, WorkflowContext context) { return input; }
            }
            public interface Tally { @Rpc(/*add*/ persisted = true) void add#(); }
            @ClusterEntity public static class Till implements Tally { public void add#() {} }
            @ClusterEntity(/*Cart*/) public static class Cart# implements Tally { public void add#() {} }
            /*Note*/ public record Note#(String text) {}
            public static class Desk {
                @Inject @Named(/*visits*/) ReplicatedCounter visits#;
                @Inject @Named(/*news*/) DurableTopic<String> news#;
                @Inject @Named("notes") DurableTopic<Note#> notes;
                @Activity(/*Desk.ship*/) public void ship#() {}
                /*shop.App$Desk.sweep*/ @jakarta.ejb.Schedule public void sweep#() {}
            }
            """;

    @TempDir
    Path directory;

    private final Map<String, URLClassLoader> builds = new HashMap<>();
    private final Map<Integer, Container> nodes = new TreeMap<>();
    private final List<FreePort> ports =
            Stream.generate(FreePort::lease).limit(3).toList();
    private final Map<String, String> properties = new HashMap<>(Map.of(
            "muster.shards",
            "1",
            "muster.scheduling.adopt",
            "true",
            "muster.log.segment-size",
            "8MiB",
            "muster.limits.command-size",
            "1MiB"));
    private int size = 1;
    private String disabled = "";

    @AfterEach
    void close() throws IOException {
        nodes.values().forEach(Container::close);
        ports.forEach(FreePort::close);
        for (URLClassLoader loader : builds.values()) {
            loader.close();
        }
    }

    private static String renamed(String source) {
        return source.replace("#", "Two");
    }

    private ClassLoader compile(String source) throws IOException {
        if (!builds.containsKey(source)) {
            Path classes = Files.createTempDirectory(directory, "build");
            Path file = Files.writeString(
                    directory.resolve("App.java"), IMPORTS + "public class App {" + source.replace("#", "") + "}");
            assertEquals(
                    0,
                    ToolProvider.getSystemJavaCompiler()
                            .run(null, null, null, "-proc:none", "-d", classes.toString(), file.toString()),
                    source);
            builds.put(
                    source,
                    new URLClassLoader(
                            new URL[] {classes.toUri().toURL()}, getClass().getClassLoader()));
        }
        return builds.get(source);
    }

    /** Starts or restarts a member, or a client under a higher number. */
    private void start(int node, String source) throws Exception {
        Optional.ofNullable(nodes.remove(node)).ifPresent(Container::close);
        Map<String, String> all = new HashMap<>(properties);
        all.put("muster.node.id", "n" + node);
        all.put(
                "muster.peers",
                IntStream.range(0, size)
                        .mapToObj(at ->
                                "n" + (at + 1) + "=127.0.0.1:" + ports.get(at).number())
                        .collect(Collectors.joining(",")));
        all.putAll(
                node > size
                        ? Map.of(
                                "muster.role",
                                "client",
                                "muster.preset",
                                "production",
                                "muster.data.dir",
                                "",
                                "muster.node.port",
                                "")
                        : Map.of(
                                "muster.node.port",
                                "" + ports.get(node - 1).number(),
                                "muster.data.dir",
                                directory.resolve("n" + node).toString()));
        ClassLoader loader = compile(source);
        Class<?>[] beans = Stream.of(loader.loadClass("shop.App").getClasses())
                .filter(type -> !type.getSimpleName().equals(disabled))
                .toArray(Class<?>[]::new);
        nodes.put(node, Container.with(all, weld -> weld.setClassLoader(loader), beans));
    }

    private List<String> refused(int node, String source) {
        return assertThrows(DeploymentRejectedException.class, () -> start(node, source))
                .problems();
    }

    private static String quoted(String message, String pattern) {
        return Pattern.compile(pattern)
                .matcher(message)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    private static String withRemedies(String source, List<String> messages) {
        String result = source;
        for (String message : messages) {
            String edit = quoted(message, "(name = \".*?\"|@Formerly\\(.*?\\)|(?<=@Named\\()\".*?\")");
            result =
                    result.replace("/*" + quoted(edit, "\"(.*)\"") + "*/", edit.startsWith("name") ? edit + "," : edit);
        }
        return result.replace(",)", ")");
    }

    private void awaitTasks() {
        Services services = nodes.get(1).get(ServiceRuntime.class).services();
        services.node().groups().forEach(group -> services.node().awaitLeader(group, Timeouts.minutes(1)));
        services.topics().durable("orders", String.class).publish("tea");
        long deadline = System.nanoTime() + Timeouts.minutes(1).toNanos();
        while (services.tasks().list().size() < 2) {
            assertTrue(deadline - System.nanoTime() > 0, "the tasks were not stored");
            LockSupport.parkNanos(5_000_000);
        }
    }

    @Test
    void everyKindOfNameStopsTheStartUntilItsRemedyIsApplied() throws Exception {
        start(1, ALL);
        List<String> messages = refused(1, renamed(ALL));
        assertEquals(StoredName.Kind.values().length, messages.size(), messages::toString);
        assertEquals(messages, refused(1, renamed(ALL)));
        start(1, withRemedies(renamed(ALL), messages));
        start(1, ALL);
    }

    @Test
    void aReplacementIsDeclaredAndCanBeRolledBack() throws Exception {
        start(1, TASKS);
        String names = refused(1, renamed(TASKS)).stream()
                .map(message -> quoted(message, "@Dropped\\((.*)\\) to BillingTwo"))
                .collect(Collectors.joining(","));
        start(1, renamed(TASKS).replace("/*drop*/", "@Dropped({" + names + "})"));
        start(1, renamed(TASKS));
        start(1, TASKS);
    }

    @Test
    void anotherProfileOfOneBuildOnlyWarns() throws Exception {
        disabled = "BillingTwo";
        start(1, TASKS + renamed(TASKS));
        disabled = "Billing";
        try (Warnings warnings = new Warnings()) {
            start(1, TASKS + renamed(TASKS));
            assertEquals(2, warnings.with(CODE).size());
        }
    }

    @Test
    void dataWithoutARecordShowsItsNames() throws Exception {
        start(1, TASKS + JOB);
        awaitTasks();
        Files.delete(directory.resolve("n1/names.state"));
        assertEquals(1, refused(1, TASKS + renamed(JOB)).size());
        assertEquals(2, refused(1, renamed(TASKS) + JOB).size());
        String named =
                TASKS.replaceAll("/\\*Billing\\.(\\w+)\\*/", "name = \"$1\",").replace(",)", ")");
        assertEquals(2, refused(1, named).size());
        start(1, TASKS + JOB);
        Files.write(directory.resolve("n1/names.state"), new byte[0]);
        start(1, TASKS + JOB);
    }

    @Test
    void aNewNodeIsComparedWithTheMembers() throws Exception {
        size = 3;
        start(1, TASKS + JOB);
        start(2, TASKS + JOB);
        start(3, (TASKS + JOB).replace("Billing", "Shipping").replace("{}", "{ System.out.flush(); }"));
        awaitTasks();
        assertTrue(Files.exists(directory.resolve("n1/names.state")), "the first node has no record");
        assertEquals(1, refused(4, TASKS + renamed(JOB)).size());
        start(4, TASKS + JOB);

        nodes.remove(2).close();
        // A node without data waits only briefly for a leader, and the stop may have caused an election.
        awaitTasks();
        Files.move(directory.resolve("n2"), directory.resolve("lost"));
        List<String> messages = refused(2, renamed(TASKS) + JOB);
        start(2, withRemedies(renamed(TASKS), messages) + JOB);
    }
}

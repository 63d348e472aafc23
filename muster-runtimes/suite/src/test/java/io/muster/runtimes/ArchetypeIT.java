package io.muster.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.process.Answer;
import io.muster.testing.process.Await;
import io.muster.testing.process.NodeClient;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Generates projects from the archetype and runs them. They use a Maven repository with the jars of this build. */
class ArchetypeIT {
    private static final Duration TIMEOUT = Timeouts.minutes(8);
    private static final String VERSION = System.getProperty("project.version");
    private static final Path ROOT = Path.of("../..");

    private static Path directory;

    @BeforeAll
    static void install() throws IOException {
        directory = Files.createTempDirectory(Files.createDirectories(Path.of("target/runs")), "archetype-")
                .toAbsolutePath();
        for (String name : List.of("parent", "bom", "core", "node", "services", "cdi", "cli", "archetype")) {
            String artifact = "muster-" + name;
            String file = artifact + "-" + VERSION;
            Path module = name.equals("parent") ? ROOT : ROOT.resolve(artifact);
            Path target =
                    Files.createDirectories(directory.resolve("repository/io/muster/" + artifact + "/" + VERSION));
            Files.copy(module.resolve("pom.xml"), target.resolve(file + ".pom"));
            if (!List.of("parent", "bom").contains(name)) {
                String built = name.equals("cli") ? artifact : file;
                Files.copy(module.resolve("target/" + built + ".jar"), target.resolve(file + ".jar"));
            }
        }
        // Releases come from the user's repository if it has them, which saves the downloads.
        String cache =
                """
                <id>cache</id><url>%s</url>
                <releases><checksumPolicy>ignore</checksumPolicy></releases>
                <snapshots><enabled>false</enabled></snapshots>
                """.formatted(Path.of(System.getProperty("user.repository")).toUri());
        Files.writeString(directory.resolve("settings.xml"), """
                <settings>
                  <profiles><profile><id>cache</id>
                    <repositories><repository>%s</repository></repositories>
                    <pluginRepositories><pluginRepository>%s</pluginRepository></pluginRepositories>
                  </profile></profiles>
                  <activeProfiles><activeProfile>cache</activeProfile></activeProfiles>
                </settings>
                """.formatted(cache, cache));
    }

    @ParameterizedTest
    @ValueSource(strings = {"helidon", "quarkus"})
    void threeNodesReplicate(String runtime) throws Exception {
        Path project = generate(runtime, runtime);
        assertTrue(Files.exists(project.resolve(".gitignore")));
        int base = freePorts(6);
        addEndlessRoute(project);
        try {
            run(project, "env", "HTTP_BASE=" + base, "CLUSTER_BASE=" + (base + 3), "bash", "cluster.sh", "start");
            assertEquals("5\n", receive(new NodeClient(base + 1, TIMEOUT)).body());
            assertEquals(
                    "5\n", new NodeClient(base + 2, TIMEOUT).get("/stock/A1").body());
            run(project, "env", "HTTP_BASE=" + base, "bash", "muster.sh", "export", "all.jsonl");
            assertTrue(Files.readString(project.resolve("all.jsonl")).contains("\"key\":\"A1\",\"value\":5"));
            assertEquals("HTTP/1.1 413", announceBody(base + 1, (4 << 20) + 1));
            assertRequestsAreBounded(base + 3, runtime.equals("quarkus") ? "/q/health/ready" : "/health/ready");
        } finally {
            run(project, "bash", "cluster.sh", "stop");
        }
        assertEquals(
                Answer.NOT_SENT,
                new NodeClient(base + 3, TIMEOUT).get("/stock/A1").code());
    }

    @ParameterizedTest
    @ValueSource(strings = {"helidon", "quarkus"})
    void aNewProjectHasNoFindingAndItsBuildFailsAtOne(String runtime) throws Exception {
        Path project = generate(runtime, runtime + "-checked");
        run(project, "mvn", "-B", "test");
        assertEquals(
                List.of(),
                Files.readAllLines(project.resolve("output.log")).stream()
                        .filter(line -> line.contains("MUSTER-1"))
                        .toList());
        Path bean = project.resolve("src/main/java/shop/Stock.java");
        Files.writeString(bean, Files.readString(bean).replace("merge(sku,", "merge(sku.toLowerCase(),"));
        String output = assertThrows(AssertionError.class, () -> run(project, "mvn", "-B", "verify"))
                .getMessage();
        assertTrue(output.contains("MUSTER-1122 Stock.receive"), output);
    }

    /** Each reload starts a new node in the same process, on the same data directory and without any key of Muster. */
    @Test
    void quarkusDevModeKeepsItsStateAcrossReloads() throws Exception {
        Path project = generate("quarkus", "reload");
        Path resource = project.resolve("src/main/java/shop/StockResource.java");
        String source = Files.readString(resource);
        try (FreePort http = FreePort.lease()) {
            Process dev = start(
                    project,
                    "mvn",
                    "-B",
                    "quarkus:dev",
                    "-Ddebug=false",
                    "-Dquarkus.console.enabled=false",
                    "-Dquarkus.http.host=127.0.0.1",
                    "-Dquarkus.http.port=" + http.number());
            try {
                NodeClient client = new NodeClient(http.number(), TIMEOUT);
                Await.until("readiness; see " + project, TIMEOUT, () -> {
                    assertTrue(dev.isAlive(), "see " + project);
                    return client.get("/q/health/ready").ok();
                });
                assertEquals("5\n", receive(client).body());
                String log = Files.readString(project.resolve("output.log"));
                assertTrue(log.contains("http://127.0.0.1:" + http.number() + "/muster/ui#token="), log);
                for (int reload = 1; reload <= 2; reload++) {
                    Files.writeString(resource, source.replace("\\n", " after reload " + reload));
                    String expected = 5 * reload + " after reload " + reload;
                    Await.until(
                            expected + "; see " + project,
                            Timeouts.minutes(2),
                            () -> client.get("/stock/A1").body().equals(expected));
                    assertEquals(
                            5 * reload + 5 + " after reload " + reload,
                            receive(client).body());
                }
            } finally {
                Trees.kill(dev);
            }
        }
    }

    private static void addEndlessRoute(Path project) throws IOException {
        Files.writeString(project.resolve("src/main/java/shop/Endless.java"), """
                package shop;

                @jakarta.enterprise.context.ApplicationScoped
                @jakarta.ws.rs.Path("/endless")
                public class Endless {
                    @jakarta.ws.rs.GET
                    public String await() throws InterruptedException {
                        Thread.sleep(Long.MAX_VALUE);
                        return "";
                    }
                }
                """);
    }

    /** Fills the node with requests that never end. It must then refuse others, but answer its probe. */
    private static void assertRequestsAreBounded(int port, String probe) throws IOException {
        NodeClient client = new NodeClient(port, TIMEOUT);
        for (int i = 0; i < 1100; i++) {
            assertEquals(200, client.get("/stock/A1").code(), "each finished request frees its place");
        }
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < 1100; i++) {
                sockets.add(new Socket("127.0.0.1", port));
                sockets.getLast()
                        .getOutputStream()
                        .write("GET /endless HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            }
            Await.until(
                    "a refusal",
                    Timeouts.minutes(1),
                    () -> client.get("/stock/A1").code() == 503);
            assertEquals(200, client.get(probe).code());
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
        for (int i = 0; i < 200; i++) {
            assertEquals(503, client.get("/stock/A1").code(), "a request counts after its caller has left");
        }
    }

    /** Sends only the head of a request, and returns the start of the answer. */
    private static String announceBody(int port, int bytes) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            String head = "POST /stock/A1?count=1 HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + bytes + "\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readNBytes(12), StandardCharsets.UTF_8);
        }
    }

    private static Answer receive(NodeClient client) {
        return client.post("/stock/A1?count=5", "text/plain", "", "");
    }

    private static Path generate(String runtime, String name) throws Exception {
        run(
                directory,
                "mvn",
                "-B",
                "org.apache.maven.plugins:maven-archetype-plugin:" + System.getProperty("archetype-plugin.version")
                        + ":generate",
                "-DarchetypeCatalog=local",
                "-DarchetypeGroupId=io.muster",
                "-DarchetypeArtifactId=muster-archetype",
                "-DarchetypeVersion=" + VERSION,
                "-DgroupId=shop",
                "-DartifactId=" + name,
                "-Druntime=" + runtime);
        return directory.resolve(name);
    }

    private static void run(Path in, String... command) throws Exception {
        Process process = start(in, command);
        try {
            assertTrue(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "no end; see " + in);
            assertEquals(0, process.exitValue(), Files.readString(in.resolve("output.log")));
        } finally {
            Trees.kill(process);
        }
    }

    private static Process start(Path in, String... command) throws IOException {
        // The script calls Maven too, and this file gives it the same options.
        Path base = in.relativize(directory);
        Files.writeString(
                Files.createDirectories(in.resolve(".mvn")).resolve("maven.config"),
                "--global-settings\n%s\n-Dmaven.repo.local=%s\n"
                        .formatted(base.resolve("settings.xml"), base.resolve("repository")));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(in.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        in.resolve("output.log").toFile()));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        builder.environment().put("QUARKUS_ANALYTICS_DISABLED", "true");
        return builder.start();
    }

    /** Returns a number that is followed by free ports, below the range of ephemeral ones. */
    private static int freePorts(int count) {
        return ThreadLocalRandom.current()
                .ints(100, 10_000, 15_000)
                .filter(base -> IntStream.rangeClosed(base + 1, base + count).allMatch(ArchetypeIT::isFree))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isFree(int port) {
        try {
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}

package io.muster.example.kubernetes;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.muster.testing.process.Answer;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import jakarta.json.JsonObject;
import jakarta.json.spi.JsonProvider;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Runs etcd, the API server and the workload controllers of Kubernetes on the loopback address. */
public final class ControlPlane implements AutoCloseable {

    static final JsonProvider JSON = JsonProvider.provider();
    static final String CORE = "/api/v1/namespaces/default/";

    private static final Duration TIMEOUT = Timeouts.minutes(3);
    private static final List<String> PROGRAMS =
            List.of("etcd", "kube-apiserver", "kube-controller-manager", "kubectl");
    private static final String CONTROLLERS = "statefulset-controller,deployment-controller,replicaset-controller,"
            + "disruption-controller,persistentvolumeclaim-protection-controller";

    private final Path directory;
    private final String token = UUID.randomUUID().toString();
    private final List<Process> servers = new ArrayList<>();
    private String server;
    private HttpClient http;

    private ControlPlane(Path directory) {
        this.directory = directory;
    }

    /** Skips the test if a program is not on the PATH. */
    public static void assumeInstalled() {
        for (String program : PROGRAMS) {
            assumeTrue(
                    Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                            .anyMatch(entry -> Files.isExecutable(Path.of(entry, program))),
                    program + " is not on the PATH: install conda-forge's etcd, kubernetes-server and"
                            + " kubernetes-client");
        }
    }

    /** Starts the programs with their files in a directory, and waits until the API server is ready. */
    public static ControlPlane start(Path directory) throws IOException, GeneralSecurityException {
        ControlPlane plane = new ControlPlane(Files.createDirectories(directory));
        try {
            plane.startApiServer(plane.startEtcd());
            plane.launch(
                    "kube-controller-manager",
                    "--kubeconfig=kubeconfig",
                    "--secure-port=0",
                    "--leader-elect=false",
                    "--controllers=" + CONTROLLERS);
            return plane;
        } catch (IOException | GeneralSecurityException | RuntimeException | AssertionError e) {
            plane.close();
            throw e;
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private String startEtcd() throws IOException {
        String clients = "http://127.0.0.1:" + freePort();
        String peers = "http://127.0.0.1:" + freePort();
        launch(
                "etcd",
                "--data-dir=etcd",
                "--unsafe-no-fsync",
                "--listen-client-urls=" + clients,
                "--advertise-client-urls=" + clients,
                "--listen-peer-urls=" + peers,
                "--initial-advertise-peer-urls=" + peers,
                "--initial-cluster=default=" + peers);
        return clients;
    }

    private void startApiServer(String etcd) throws IOException, GeneralSecurityException {
        int port = freePort();
        server = "https://127.0.0.1:" + port;
        byte[] key = KeyPairGenerator.getInstance("RSA")
                .generateKeyPair()
                .getPrivate()
                .getEncoded();
        Files.writeString(
                directory.resolve("accounts.key"),
                "-----BEGIN PRIVATE KEY-----\n" + Base64.getMimeEncoder().encodeToString(key)
                        + "\n-----END PRIVATE KEY-----\n");
        Files.writeString(directory.resolve("tokens.csv"), token + ",admin,admin,system:masters\n");
        Files.writeString(directory.resolve("kubeconfig"), """
                apiVersion: v1
                kind: Config
                clusters: [{name: test, cluster: {server: "%s", certificate-authority: certs/apiserver.crt}}]
                users: [{name: admin, user: {token: "%s"}}]
                contexts: [{name: test, context: {cluster: test, user: admin, namespace: default}}]
                current-context: test
                """.formatted(server, token));
        launch(
                "kube-apiserver",
                "--etcd-servers=" + etcd,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--secure-port=" + port,
                "--cert-dir=certs",
                "--endpoint-reconciler-type=none",
                "--token-auth-file=tokens.csv",
                "--service-account-key-file=accounts.key",
                "--service-account-signing-key-file=accounts.key",
                "--service-account-issuer=" + server,
                "--service-cluster-ip-range=10.0.0.0/24",
                "--disable-admission-plugins=ServiceAccount");
        // The key is written after the certificate.
        awaitServer(() -> Files.exists(directory.resolve("certs/apiserver.key")));
        http = HttpClient.newBuilder()
                .sslContext(trusting(directory.resolve("certs/apiserver.crt")))
                .build();
        awaitServer(() -> send("GET", "/readyz", "", "").ok()
                && send("GET", "/api/v1/namespaces/default", "", "").ok());
    }

    private void awaitServer(BooleanSupplier condition) {
        Await.until("the API server, whose log is in " + directory, TIMEOUT, () -> {
            assertTrue(servers.stream().allMatch(Process::isAlive), () -> "a server has ended; see " + directory);
            Kubelet.pause(Duration.ofMillis(200));
            return condition.getAsBoolean();
        });
    }

    private static SSLContext trusting(Path certificates) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (InputStream in = Files.newInputStream(certificates)) {
            for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                store.setCertificateEntry("certificate " + store.size(), each);
            }
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    private ProcessBuilder process(List<String> command, Path log) {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        // No setting of the user's may lead to another cluster or to a proxy.
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("HOME", directory.toString());
        return builder;
    }

    private void launch(String... command) throws IOException {
        servers.add(process(List.of(command), directory.resolve(command[0] + ".log"))
                .start());
    }

    /** Runs kubectl, and returns its output; fails the test unless it succeeds. */
    public String kubectl(String... arguments) {
        Answer answer = tryKubectl(arguments);
        assertTrue(answer.code() == 0, () -> "kubectl " + String.join(" ", arguments) + ": " + answer);
        return answer.body();
    }

    /** Runs kubectl, and returns its exit status and its output. */
    public Answer tryKubectl(String... arguments) {
        List<String> command = new ArrayList<>(List.of("kubectl", "--kubeconfig=kubeconfig"));
        command.addAll(List.of(arguments));
        try {
            Path log = directory.resolve("kubectl.log");
            Process process = process(command, log).start();
            try {
                assertTrue(process.waitFor(Timeouts.scale(10), TimeUnit.MINUTES), () -> command + " does not end");
                return new Answer(process.exitValue(), Files.readString(log).strip());
            } finally {
                process.destroyForcibly();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Returns the objects of a core resource, such as {@code pods}. */
    List<JsonObject> list(String resource) {
        Answer answer = send("GET", CORE + resource, "", "");
        if (!answer.ok()) {
            throw new IllegalStateException("cannot list " + resource + ": " + answer);
        }
        return parse(answer.body()).getJsonArray("items").getValuesAs(JsonObject.class);
    }

    static JsonObject parse(String json) {
        return JSON.createReader(new StringReader(json)).readObject();
    }

    Answer send(String method, String path, String type, String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(server + path))
                .header("Authorization", "Bearer " + token)
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        return send(http, type.isEmpty() ? request : request.header("Content-Type", type), Duration.ofMinutes(1));
    }

    static Answer send(HttpClient client, HttpRequest.Builder request, Duration timeout) {
        try {
            HttpResponse<String> response =
                    client.send(request.timeout(timeout).build(), HttpResponse.BodyHandlers.ofString());
            return new Answer(response.statusCode(), response.body());
        } catch (IOException e) {
            return new Answer(Answer.LOST, e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        servers.reversed().forEach(process -> process.destroyForcibly().onExit().join());
    }
}

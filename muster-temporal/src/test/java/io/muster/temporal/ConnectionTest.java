package io.muster.temporal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.stub.StreamObserver;
import io.muster.ConfigKeys;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.internal.WorkflowEngineContract.Late;
import io.muster.testing.scale.Timeouts;
import io.temporal.api.workflowservice.v1.GetSystemInfoRequest;
import io.temporal.api.workflowservice.v1.GetSystemInfoResponse;
import io.temporal.api.workflowservice.v1.StartWorkflowExecutionRequest;
import io.temporal.api.workflowservice.v1.StartWorkflowExecutionResponse;
import io.temporal.api.workflowservice.v1.WorkflowServiceGrpc;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The requests of a node, as a local endpoint sees them that demands TLS with a client certificate. */
@Tag("deep")
class ConnectionTest {
    private static final String API_KEY = "key-of-the-test";

    @TempDir
    static Path files;

    private final Map<String, String> properties = new TreeMap<>();
    private final Queue<Status> refusals = new ConcurrentLinkedQueue<>();
    private final List<String> requestIds = new CopyOnWriteArrayList<>();
    private final List<String> headers = new CopyOnWriteArrayList<>();
    private io.grpc.Server endpoint;

    private final class Frontend extends WorkflowServiceGrpc.WorkflowServiceImplBase implements ServerInterceptor {
        @Override
        public void getSystemInfo(GetSystemInfoRequest request, StreamObserver<GetSystemInfoResponse> answer) {
            answer.onNext(GetSystemInfoResponse.getDefaultInstance());
            answer.onCompleted();
        }

        @Override
        public void startWorkflowExecution(
                StartWorkflowExecutionRequest request, StreamObserver<StartWorkflowExecutionResponse> answer) {
            requestIds.add(request.getRequestId());
            Status refusal = refusals.poll();
            if (refusal != null) {
                answer.onError(refusal.asException());
                return;
            }
            answer.onNext(StartWorkflowExecutionResponse.getDefaultInstance());
            answer.onCompleted();
        }

        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata sent, ServerCallHandler<Q, A> next) {
            if (call.getMethodDescriptor().getFullMethodName().endsWith("/StartWorkflowExecution")) {
                for (String name : List.of("authorization", "temporal-namespace")) {
                    headers.add(sent.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER)));
                }
            }
            return next.startCall(call, sent);
        }
    }

    /** One self-signed certificate serves as the server's, the client's and the CA's. */
    @BeforeAll
    static void createCertificate() throws Exception {
        Path store = files.resolve("store.p12");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-genkeypair", "-alias", "own", "-keyalg", "EC", "-dname", "CN=test"));
        command.addAll(List.of("-ext", "san=ip:127.0.0.1", "-storepass", "password", "-keystore", store.toString()));
        assertTrue(new ProcessBuilder(command).start().waitFor(Timeouts.scale(1), TimeUnit.MINUTES));
        char[] password = "password".toCharArray();
        KeyStore keys = KeyStore.getInstance(store.toFile(), password);
        write("certificate.pem", "CERTIFICATE", keys.getCertificate("own").getEncoded());
        write("key.pem", "PRIVATE KEY", keys.getKey("own", password).getEncoded());
    }

    private static void write(String file, String label, byte[] der) throws Exception {
        Files.writeString(
                files.resolve(file),
                "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
                        .formatted(label, Base64.getMimeEncoder().encodeToString(der)));
    }

    @BeforeEach
    void listen() throws Exception {
        Path certificate = files.resolve("certificate.pem");
        Path key = files.resolve("key.pem");
        Frontend frontend = new Frontend();
        endpoint = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .sslContext(GrpcSslContexts.forServer(certificate.toFile(), key.toFile())
                        .trustManager(certificate.toFile())
                        .clientAuth(ClientAuth.REQUIRE)
                        .build())
                .addService(frontend)
                .intercept(frontend)
                .build()
                .start();
        properties.put("muster.shards", "1");
        properties.put("muster.write.timeout", "20s");
        properties.put("muster.workflow.engine", "temporal");
        properties.put("muster.temporal.target", "127.0.0.1:" + endpoint.getPort());
        properties.put("muster.temporal.namespace", "orders");
        properties.put("muster.temporal.api-key", API_KEY);
        properties.put("muster.temporal.tls-ca", certificate.toString());
        properties.put("muster.temporal.tls-certificate", certificate.toString());
        properties.put("muster.temporal.tls-key", key.toString());
    }

    @AfterEach
    void stopListening() {
        endpoint.shutdownNow();
    }

    private void startWorkflow() {
        MusterNode.Builder node = MusterNode.builder()
                .preset(Preset.DEVELOPMENT)
                .clusterName("muster")
                .nodeId("n1")
                .host("127.0.0.1")
                .port(0)
                .memory();
        properties.forEach(node::property);
        try (Services services = Services.start(node, Service.WORKFLOWS)) {
            assertFalse(services.node().config().toString().contains(API_KEY));
            services.workflowRegistry().register(Late.class, WorkflowOptions.named("late"), Late::new);
            services.workflows().start(Late.class, "k", "");
        }
    }

    private void assertRefused(String code, String text) {
        ServiceException refused = assertThrows(ServiceException.class, this::startWorkflow);
        assertEquals(code, refused.code());
        assertTrue(refused.getMessage().contains(text), refused::getMessage);
        assertFalse(refused.getMessage().contains(API_KEY), refused::getMessage);
    }

    @Test
    void aRequestCarriesTheApiKeyAndTheNamespaceOverTls() {
        startWorkflow();
        assertEquals(List.of("Bearer " + API_KEY, "orders"), headers);
        assertTrue(ConfigKeys.named("muster.temporal.api-key").secret());
    }

    @Test
    void aBusyServerGetsTheSameRequestAgainAndADenialIsFinal() {
        refusals.addAll(List.of(Status.RESOURCE_EXHAUSTED, Status.UNAVAILABLE));
        startWorkflow();
        assertEquals(3, requestIds.size());
        assertEquals(1, Set.copyOf(requestIds).size());
        refusals.add(Status.UNAUTHENTICATED);
        assertRefused("MUSTER-0891", "muster.temporal.api-key");
        assertEquals(4, requestIds.size());
    }

    @Test
    void anUntrustedServerNeverGetsTheApiKey() {
        properties.keySet().removeIf(key -> key.startsWith("muster.temporal.tls"));
        assertRefused("MUSTER-0891", "failed in TLS");
        assertEquals(List.of(), headers);
    }

    @Test
    void unusableKeysStopTheStart() {
        properties.put("muster.temporal.api-key", API_KEY + " 2");
        assertRefused("MUSTER-0900", "has a space");
        properties.put("muster.temporal.tls-ca", files.resolve("absent.pem").toString());
        assertRefused("MUSTER-0900", "absent.pem");
        properties.remove("muster.temporal.tls-key");
        assertRefused("MUSTER-0900", "set both or neither");
        properties.put("muster.temporal.tls", "false");
        assertRefused("MUSTER-0900", "needs TLS");
    }
}

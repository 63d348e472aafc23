package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.helidon.microprofile.server.ServerCdiExtension;
import io.muster.NoQuorumException;
import io.muster.cdi.CallOptions;
import io.muster.cdi.IdempotentWrite;
import io.muster.cdi.Replicated;
import io.muster.json.Json;
import io.muster.service.collection.ReplicatedCounter;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.topic.Topics;
import io.muster.testing.scale.Timeouts;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InterceptorBinding;
import jakarta.interceptor.InvocationContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.PreMatching;
import jakarta.ws.rs.core.SecurityContext;
import jakarta.ws.rs.ext.Provider;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.Principal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import org.glassfish.jersey.weld.se.WeldRequestScope;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A repeated HTTP request takes effect once, and one that has written is not told to try again. */
@Tag("slow")
class RepeatedRequestsTest {
    private static final String KEY = "Idempotency-Key";

    private int port;

    @ApplicationScoped
    @Path("/till")
    public static class Till {
        private int paid;

        @POST
        @Path("{cents}")
        @Replicated
        @IdempotentWrite
        public String receive(@PathParam("cents") int cents) {
            return Integer.toString(pay(cents));
        }

        @Replicated
        public int pay(int cents) {
            paid += cents;
            return paid;
        }

        @Replicated
        public CompletionStage<Integer> payLater(int cents) {
            return CompletableFuture.completedFuture(pay(cents));
        }

        public CompletionStage<Integer> paidLater() {
            return CompletableFuture.completedFuture(paid);
        }

        public int paid() {
            return paid;
        }
    }

    @InterceptorBinding
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Elsewhere {}

    @Elsewhere
    @Interceptor
    @Priority(Interceptor.Priority.APPLICATION)
    public static class OtherThread {
        @AroundInvoke
        Object around(InvocationContext call) throws Exception {
            FutureTask<Object> task = new FutureTask<>(call::proceed);
            Thread.startVirtualThread(task);
            return task.get();
        }
    }

    @InterceptorBinding
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Retried {}

    @Retried
    @Interceptor
    @Priority(Interceptor.Priority.PLATFORM_AFTER + 10)
    public static class SecondAttempt {
        @AroundInvoke
        Object around(InvocationContext call) throws Exception {
            call.proceed();
            return call.proceed();
        }
    }

    @ApplicationScoped
    @Path("/once")
    @IdempotentWrite
    public static class Once {
        @Inject
        Till till;

        @Inject
        @Named("points")
        ReplicatedCounter points;

        @POST
        @Path("pay/{cents}")
        public String pay(@PathParam("cents") int cents) {
            return Integer.toString(till.pay(cents));
        }

        @POST
        @Path("stage")
        public CompletionStage<String> stage() {
            return till.paidLater().thenCompose(paid -> till.payLater(1)).thenApply(String::valueOf);
        }

        @POST
        @Path("elsewhere")
        @Elsewhere
        public String elsewhere() {
            return Integer.toString(till.pay(1));
        }

        @POST
        @Path("points/{times}")
        public String points(@PathParam("times") int times) {
            long last = 0;
            for (int i = 0; i < times; i++) {
                last = points.increment();
            }
            return Long.toString(last);
        }

        @POST
        @Path("retried")
        @Retried
        public String retried() {
            return Integer.toString(till.pay(1));
        }

        @POST
        @Path("fail")
        public String fail() {
            return refuse(till.pay(1));
        }

        @POST
        @Path("exempt")
        public String exempt() {
            return refuse(CallOptions.withoutKey().call(() -> till.pay(1)));
        }

        @GET
        public String paid() {
            return Integer.toString(till.paid());
        }

        public int outsideRequests() {
            return till.pay(0);
        }
    }

    @ApplicationScoped
    @Path("/plain")
    public static class Plain {
        @Inject
        Till till;

        @Inject
        @Named("points")
        ReplicatedCounter points;

        @Inject
        @Named("cache")
        ReplicatedMap<String, String> cache;

        @Inject
        Topics topics;

        @Inject
        Once once;

        @POST
        @Path("bean")
        public String bean() {
            return refuse(till.pay(1));
        }

        @POST
        @Path("service")
        public String service() {
            return refuse(points.increment());
        }

        @POST
        @Path("news")
        public String news() {
            topics.transientTopic("news", String.class).publish("paid");
            return refuse(0);
        }

        @POST
        @Path("stage")
        public CompletionStage<String> stage() {
            return till.paidLater().thenCompose(paid -> till.payLater(1)).thenApply(RepeatedRequestsTest::refuse);
        }

        @POST
        @Path("load")
        public String load() {
            return refuse(till.paid() + cache.computeIfAbsent("a", name -> "b"));
        }

        @Path("part")
        public Part part() {
            return new Part(till);
        }

        @Path("injected")
        public Once injected() {
            return once;
        }

        @Path("created")
        @SuppressWarnings("UnnecessaryAssignment") // no container injects this instance
        public Once created() {
            Once created = new Once();
            created.till = till;
            return created;
        }

        @POST
        @Path("read")
        public String read() {
            return refuse(till.paid());
        }
    }

    /** A resource that is no bean. */
    public record Part(Till till) {
        @POST
        @IdempotentWrite
        public String pay() {
            return Integer.toString(till.pay(1));
        }
    }

    /** Supplies the user, after Muster's own filter has run. */
    @Provider
    @ApplicationScoped
    @Priority(Integer.MAX_VALUE)
    public static class Users implements ContainerRequestFilter {
        @Override
        public void filter(ContainerRequestContext request) {
            String name = request.getHeaderString("User");
            if (name != null) {
                request.setSecurityContext(new User(name));
            }
        }
    }

    /** Writes before Muster's own filter has run. */
    @Provider
    @PreMatching
    @ApplicationScoped
    public static class Audit implements ContainerRequestFilter {
        @Inject
        Till till;

        @Override
        public void filter(ContainerRequestContext request) {
            if (request.getHeaderString("Audit") != null) {
                till.pay(1);
            }
        }
    }

    private record User(String name) implements SecurityContext {
        @Override
        public Principal getUserPrincipal() {
            return () -> name;
        }

        @Override
        public boolean isUserInRole(String role) {
            return false;
        }

        @Override
        public boolean isSecure() {
            return false;
        }

        @Override
        public String getAuthenticationScheme() {
            return BASIC_AUTH;
        }
    }

    private static String refuse(Object after) {
        throw new NoQuorumException("no leader after " + after, Duration.ofSeconds(1), null);
    }

    @Test
    void onHelidon(@TempDir java.nio.file.Path directory) throws IOException, InterruptedException {
        HelidonProcess.run(directory, RepeatedRequestsTest.class);
    }

    public static void main(String[] arguments) {
        try (SeContainer container = HelidonProcess.container()
                .addBeanClasses(Till.class, Once.class, Plain.class, Users.class, OtherThread.class)
                .addBeanClasses(WeldRequestScope.class, Audit.class, SecondAttempt.class)
                .initialize()) {
            RepeatedRequestsTest test = new RepeatedRequestsTest();
            test.port = container
                    .getBeanManager()
                    .getExtension(ServerCdiExtension.class)
                    .port();
            test.expect(500, "PARTIAL", "/plain/read", "Audit", "yes");
            test.repetitions();
            test.callers();
            test.refusals();
            test.failuresAfterWrites();
            outsideRequests(
                    container.select(Till.class).get(),
                    container.select(Once.class).get());
        }
    }

    private void repetitions() {
        for (String path : List.of(
                "/once/pay/1",
                "/once/stage",
                "/once/elsewhere",
                "/till/1",
                "/once/points/1",
                "/plain/injected/pay/1")) {
            String key = UUID.randomUUID().toString();
            int first = number(path, KEY, key);
            assertEquals(first, number(path, KEY, key), path);
            assertEquals(first, number(path, KEY, '"' + key + '"'), path);
            assertEquals(first + 1, number(path, KEY, UUID.randomUUID().toString()), path);
            assertEquals(first + 2, number(path), path);
            assertEquals(first + 3, number(path), path);
        }
    }

    private void callers() {
        String path = "/once/pay/1";
        String uuid = UUID.randomUUID().toString();
        List<List<String>> callers = List.of(
                List.of("User", "alice", KEY, "k1"),
                List.of("User", "bob", KEY, "k1"),
                List.of("User", "bob", KEY, "alice:k1"),
                List.of("User", "bob:alice", KEY, "k1"),
                List.of("User", "bob%3Aalice", KEY, "k1"),
                List.of("User", "a".repeat(300), KEY, "k1"),
                List.of("User", "a".repeat(300), KEY, "k2"),
                List.of("User", "alice", KEY, uuid),
                List.of(KEY, uuid),
                List.of(KEY, UUID.randomUUID().toString()));
        int before = paid();
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i < callers.size(); i++) {
                assertEquals(before + i + 1, number(path, callers.get(i).toArray(String[]::new)), "caller " + i);
            }
        }
        expect(409, "DEFINITE", "/once/pay/2", "User", "alice", KEY, "k1");
        assertEquals(before + callers.size(), paid());
    }

    private void refusals() {
        int before = paid();
        for (String path : List.of("/once/pay/1", "/once/stage", "/till/1", "/once/points/1")) {
            expect(400, "DEFINITE", path, KEY, "alice:k1");
            expect(400, "DEFINITE", path, KEY, "k1");
            expect(400, "DEFINITE", path, "User", "alice", KEY, "\"\"");
            expect(400, "DEFINITE", path, "User", "alice", KEY, "k3", KEY, "k4");
        }
        assertEquals(200, send("GET", "/once", KEY, "no UUID").statusCode());
        assertEquals(500, send("POST", "/plain/part").statusCode());
        assertEquals(500, send("POST", "/plain/created/pay/1").statusCode());
        assertEquals(before, paid());
        assertEquals(before + 1, number("/once/retried", "User", "alice", KEY, "k7"));
        assertEquals(500, send("POST", "/once/retried").statusCode());
        assertEquals(before + 2, paid(), "without a key, the second attempt is refused");
        int points = number("/once/points/1");
        assertEquals(500, send("POST", "/once/points/2").statusCode());
        assertEquals(points + 2, number("/once/points/1"), "without a header, only the first write is made");
    }

    private void failuresAfterWrites() {
        for (String path : List.of("/plain/bean", "/plain/service", "/plain/news", "/plain/stage", "/once/fail")) {
            expect(500, "PARTIAL", path);
        }
        expect(503, "DEFINITE", "/plain/load");
        expect(500, "PARTIAL", "/once/exempt", "User", "alice", KEY, "k5");
        int before = paid();
        expect(503, "PARTIAL", "/once/fail", "User", "alice", KEY, "k6");
        expect(503, "PARTIAL", "/once/fail", "User", "alice", KEY, "k6");
        assertEquals(before + 1, paid());
    }

    private static void outsideRequests(Till till, Once once) {
        int before = till.paid();
        for (Runnable call : List.<Runnable>of(() -> till.receive(1), () -> once.pay(1))) {
            String message = String.valueOf(
                    assertThrows(IllegalStateException.class, call::run).getMessage());
            assertTrue(message.startsWith("MUSTER-1159"), message);
        }
        assertEquals(Integer.toString(before), once.paid());
        assertEquals(before, once.outsideRequests());
    }

    private int paid() {
        return Integer.parseInt(send("GET", "/once").body());
    }

    private int number(String path, String... headers) {
        HttpResponse<String> response = send("POST", path, headers);
        assertEquals(200, response.statusCode(), path + " " + response.body());
        return Integer.parseInt(response.body());
    }

    private void expect(int status, String outcome, String path, String... headers) {
        HttpResponse<String> response = send("POST", path, headers);
        String what = path + " " + response.body();
        assertEquals(status, response.statusCode(), what);
        Object body = Json.parse(response.body());
        assertEquals(outcome, ((Map<?, ?>) Objects.requireNonNull(body)).get("outcome"), what);
        assertEquals(status == 503, response.headers().firstValue("Retry-After").isPresent(), what);
    }

    private HttpResponse<String> send(String method, String path, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(Timeouts.minutes(2));
        if (headers.length > 0) {
            request.headers(headers);
        }
        // Helidon closes a connection after an uncaught exception, and does not announce that.
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                    .join();
        }
    }
}

package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.Services;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.internal.operations.Declaration;
import io.muster.service.internal.operations.Operation;
import io.muster.service.job.JobType;
import io.muster.service.job.StoredSchedule;
import io.muster.service.management.internal.ApiRequest;
import io.muster.service.management.internal.ApiResponse;
import io.muster.service.schedule.Schedule;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowOptions;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plants a marker in arguments, results, state and messages, and calls every route with each role. */
@Tag("deep")
class RoleMarkerTest {
    private static final String MARKER = "planted-marker";
    private static final String SENSITIVE = "planted-card";

    /** The parameters that name what holds the marker. A route is called with each set that it can take. */
    private static final List<Map<String, String>> SUBJECTS = List.of(
            Map.of(),
            Map.of("type", "checkout", "key", "done"),
            Map.of("type", "leak", "key", "parked"),
            Map.of("type", Post.TYPE, "key", "letter"),
            Map.of("type", "note", "id", "n"),
            Map.of("name", "failing"),
            Map.of("name", "stored"),
            Map.of("name", "mail"),
            Map.of("name", "notes", "key", "k"),
            Map.of("bean", "Customers"),
            Map.of("bean", "Customers", "field", "plans", "key", "0"));

    private TestCluster cluster;

    interface Note {
        @Rpc(persisted = true)
        void keep(String text);
    }

    public record Leak() implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) {
            wf.publish("input", input);
            throw new IllegalStateException(wf.receive("go", String.class), new IOException(input));
        }
    }

    @Test
    void onlyAnAdministratorSeesValuesAndMessages(@TempDir Path directory) throws Exception {
        try (TestCluster started = new TestCluster(directory, "n1")) {
            cluster = started;
            cluster.deploy(
                    "n1",
                    new Customers(),
                    "muster.release",
                    "off",
                    TestNode.COLLECTIONS,
                    "",
                    "muster.queue.mail.concurrency",
                    "5",
                    "muster.management.allow-writes",
                    "true",
                    "muster.management.changes-per-minute",
                    "100000");
            cluster.awaitReady();
            plant(cluster.on("n1").services);
            Set<String> planted = routesThatShow("muster-admin", "GET");
            assertTrue(
                    planted.containsAll(Set.of(
                            "beans/entries",
                            "beans/entry",
                            "beans/history",
                            "collections/entries",
                            "collections/entry",
                            "dead-letters",
                            "entities/state",
                            "jobs/search",
                            "problems",
                            "schedules",
                            "schedules/records",
                            "workflows",
                            "workflows/execution",
                            "workflows/history",
                            "workflows/published",
                            "workflows/search")),
                    planted::toString);
            for (String role : List.of("guest", "muster-monitor", "muster-operator")) {
                assertEquals(Set.of(), routesThatShow(role, "GET"), role);
                assertEquals(Set.of(), routesThatShow(role, "POST"), role);
            }
            assertTrue(routesThatShow("muster-admin", "POST").contains("export"));
            // The administrator's changes have added events and failures.
            assertEquals(Set.of(), routesThatShow("muster-monitor", "GET"));
        }
    }

    private void plant(Services services) {
        cluster.muster("beans", "call", "Customers", "apply", "[{\"item\":\"" + MARKER + "\",\"amount\":1}]");
        services.collections().map("notes", String.class, String.class).put("k", MARKER);
        Entities<Note> notes = services.entities()
                .register(EntityType.builder("note", Note.class, context -> (Note) text -> {
                            if (text.endsWith("!")) {
                                throw new IllegalStateException(text);
                            }
                            context.save(text);
                        })
                        .maxDeliveries(1)
                        .build());
        notes.get("n").keep(MARKER);
        notes.ref("n").tell(note -> note.keep(MARKER + "!"));
        var _ = new Shop(services);
        services.workflows().start(Shop.Checkout.class, "done", new Shop.Cart(MARKER, BigDecimal.ONE, SENSITIVE));
        services.workflowRegistry().register(Leak.class, WorkflowOptions.named("leak"), Leak::new);
        WorkflowHandle<String> leak = services.workflows().start(Leak.class, "parked", MARKER);
        leak.signal("unread", MARKER);
        leak.signal("go", MARKER);
        Post.on(services).serverWorks = false;
        JobType<Post.Letter> job = services.jobs().of(Post::send);
        job.enqueue("letter", new Post.Letter(MARKER, 1), StartOptions.DEFAULT);
        services.storedSchedules()
                .put(
                        "stored",
                        StoredSchedule.every(Duration.ofDays(1)),
                        job,
                        new Post.Letter(MARKER, 2),
                        StartOptions.DEFAULT);
        services.schedules().register("failing", Schedule.every(Duration.ofSeconds(1)), run -> {
            throw new IllegalStateException(MARKER);
        });
        services.singletons().register("crashing", task -> {
            throw new IllegalStateException(MARKER);
        });
        for (String kind : List.of("failed-work", "parked-work", "entity-dead-letters")) {
            TestCluster.until(
                    kind,
                    () -> call(Operation.PROBLEMS.declaration(), "", "muster-admin")
                            .contains(kind));
        }
        TestCluster.until(
                "a run fails", () -> !services.schedules().records("failing").isEmpty());
    }

    /** Returns the paths whose answers have the marker, and checks that none has a sensitive value. */
    private Set<String> routesThatShow(String role, String method) {
        Set<String> paths = new TreeSet<>();
        Stream.of(Operation.values())
                .map(Operation::declaration)
                .filter(route -> route.method().equals(method))
                .forEach(route -> SUBJECTS.stream()
                        .map(subject -> query(route, subject))
                        .distinct()
                        .forEach(query -> {
                            String answer = call(route, query, role);
                            if (answer.contains(MARKER)) {
                                paths.add(route.path());
                            }
                            assertTrue(
                                    !answer.contains(SENSITIVE) || route.path().matches("backup|workflows/export"),
                                    () -> route.path() + " shows a sensitive value to " + role + ": " + answer);
                        }));
        return paths;
    }

    private static String query(Declaration route, Map<String, String> subject) {
        Map<String, String> values = new TreeMap<>(Map.of("timeout", "2s"));
        route.required().forEach(name -> values.put(name, name.equals("at") ? "now" : "1"));
        subject.forEach((name, value) -> {
            if (route.takes(name) && !route.path().startsWith("events")) {
                values.put(name, value);
            }
        });
        return values.entrySet().stream().map(Object::toString).collect(Collectors.joining("&"));
    }

    private String call(Declaration route, String query, String role) {
        ApiResponse response = cluster.on("n1")
                .api
                .handle(new ApiRequest(
                        route.method(),
                        route.path(),
                        query,
                        Map.of("Muster-Request", "1")::get,
                        InputStream.nullInputStream(),
                        "ada",
                        role::equals));
        ByteArrayOutputStream body = new ByteArrayOutputStream() {
            @Override
            public void flush() throws IOException {
                if (route.path().equals("events")) {
                    throw new EOFException("the stream has sent the retained events");
                }
            }
        };
        try {
            response.body().writeTo(body);
        } catch (IOException e) {
            assertEquals("events", route.path(), e::toString);
        }
        return response.headers() + body.toString(StandardCharsets.ISO_8859_1);
    }
}

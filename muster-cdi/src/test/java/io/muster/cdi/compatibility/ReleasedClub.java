package io.muster.cdi.compatibility;

import static io.muster.cdi.compatibility.OldServicesTest.awaitEqual;
import static io.muster.cdi.compatibility.ReleasedCluster.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Container;
import io.muster.cdi.service.ServiceRuntime;
import io.muster.service.Services;
import io.muster.service.management.internal.ApiRequest;
import io.muster.service.management.internal.ApiResponse;
import io.muster.service.management.internal.ManagementApi;
import io.muster.service.queue.QueueLimits;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.Retention;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The node of the program {@code club}, which has delivered and waiting work from writes, workflows with a secret, an
 * entry that an administrator has put back, and a retained history. The archives include the program's class files,
 * because only the same build can rewind a bean.
 */
final class ReleasedClub implements AutoCloseable {
    private static final List<String> MEMBERS = List.of("ann", "bob", "cy", "dan");
    private static final String DATA = "muster-data";

    private final URLClassLoader program;
    private final Container container;
    private final Services node;
    private final ManagementApi api;
    private final DurableTopic<String> joined;

    ReleasedClub(Path root) throws IOException, ClassNotFoundException {
        program = new URLClassLoader(
                new URL[] {root.resolve("classes").toUri().toURL()}, getClass().getClassLoader());
        container = Container.with(
                Map.of(
                        "muster.data.dir", root.resolve("n1").toString(),
                        // A release would cover the class path of the tests, which changes.
                        "muster.release", "off",
                        "muster.shards", "1",
                        "muster.history.retention", "1h",
                        "muster.compaction.retain-entries", "0",
                        "muster.management.allow-writes", "true",
                        "muster.clock.step-wait", "1ms",
                        "muster.log.segment-size", "1MiB",
                        "muster.limits.command-size", "64KiB"),
                program.loadClass("club.Club"),
                program.loadClass("club.Mailer"),
                program.loadClass("club.Raffle"));
        node = container.get(ServiceRuntime.class).services();
        api = new ManagementApi(node);
        joined = node.topics().durable("joined", String.class);
        awaitEqual(
                true,
                () -> node.node().groups().stream()
                        .allMatch(group -> node.node().glance(group).ready()));
    }

    /** Packs the directory of the idle node before its first snapshots, and after its second ones. */
    static void record(Path root, Path archives) throws IOException, ClassNotFoundException {
        CrashRecorder.compile("club/Club.java", root.resolve("classes"));
        ShiftedClock.set(ServicesRecorder.START);
        Properties facts = new Properties();
        try (ReleasedClub club = new ReleasedClub(root)) {
            club.startWork(facts);
            Archives.pack(root, facts, archives.resolve("club-log.zip"));
            club.makeHistory(facts);
            Archives.pack(root, facts, archives.resolve("club-snapshots.zip"));
        }
    }

    /** The work of the first two members is delivered. The others find a full topic and no queue. */
    private void startWork(Properties facts) throws IOException, ClassNotFoundException {
        joined.retain(new Retention(Duration.ofDays(1), 1024, Retention.Policy.REFUSE));
        node.queues().setLimits("early", QueueLimits.NONE);
        for (String name : MEMBERS) {
            write("join", name, MEMBERS.indexOf(name) < 2 ? "early" : "late");
            WorkflowHandle<String> raffle = raffle(name);
            awaitEqual(
                    true,
                    () -> raffle.find()
                            .filter(info -> info.state() == WorkflowState.WAITING)
                            .isPresent());
            facts.put("ticket." + name, raffle.describe().status());
        }
        awaitEqual(MEMBERS.subList(0, 2), this::sent);
        awaitEqual(MEMBERS.subList(0, 2), this::published);
        awaitEqual(
                List.of(),
                () -> node.workflows()
                        .search(WorkflowSearch.ALL.withType("job:mail"))
                        .executions());
        fees().put("ann", 10);
        call("POST", "import?idempotencyKey=back", """
                {"lines":{"1":{"collection":"fees","key":"ann","value":99},
                "2":{"collection":"fees","key":"bob","value":20}}}""");
    }

    private void makeHistory(Properties facts) throws IOException {
        for (String name : List.of("cy", "dan")) {
            fees().put(name, 30);
            write("leave", name);
            for (String group : List.of("default", DATA)) {
                facts.put(
                        group + "." + name,
                        Long.toString(node.node().status(group).appliedIndex()));
            }
            fees().remove(name);
            write("leave", name.equals("cy") ? "ann" : "bob");
            ServicesRecorder.snapshot(node.node());
            ServicesRecorder.awaitCompaction(node.node());
        }
    }

    /** Makes room for the waiting work, and checks that all work has happened once. */
    void finishWork(Properties facts) throws Exception {
        assertEquals(Map.of("ann", 10, "bob", 20), Map.copyOf(fees()));
        assertEquals(MEMBERS.subList(0, 2), sent());
        assertEquals(MEMBERS.subList(0, 2), published());
        joined.retain(Retention.DEFAULT);
        node.queues().setLimits("late", QueueLimits.NONE);
        write("join", "eve", "early");
        List<String> all = List.of("ann", "bob", "cy", "dan", "eve");
        awaitEqual(all, this::published);
        for (String name : MEMBERS) {
            node.workflows().execution("raffle", name).signal("draw", "now");
            assertEquals(facts.get("ticket." + name), raffle(name).join(TIMEOUT));
        }
        awaitEqual(all, this::sent);
    }

    /** Checks the writes and the states that only the retained files hold. */
    void checkHistory(Properties facts) throws IOException {
        for (String group : List.of("default", DATA)) {
            assertTrue(ServicesRecorder.firstIndex(node.node(), group)
                    > Long.parseLong(facts.getProperty(group + ".dan")));
        }
        assertEquals(
                List.of("join", "join", "join", "join", "leave", "leave", "leave", "leave"),
                values("method", call("GET", "beans/history?bean=Club&oldestFirst=true", "")));
        assertEquals(List.of("ann", "bob", "dan"), keysAt("Club", facts.getProperty("default.cy")));
        assertEquals(List.of("bob"), keysAt("Club", facts.getProperty("default.dan")));
        assertEquals(List.of("ann", "bob", "cy"), keysAt("fees", facts.getProperty(DATA + ".cy")));
        assertEquals(List.of("ann", "bob", "dan"), keysAt("fees", facts.getProperty(DATA + ".dan")));
    }

    private List<String> keysAt(String name, String index) throws IOException {
        return values("key", call("POST", "rewind?bean=" + name + "&at=" + index, "")).stream()
                .sorted()
                .toList();
    }

    private static List<String> values(String field, String json) {
        return Pattern.compile("\"" + field + "\":\"(\\w+)\"")
                .matcher(json)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    private Map<String, Integer> fees() {
        return node.collections().map("fees", String.class, Integer.class);
    }

    private List<String> sent() {
        return node.collections().list("sent", String.class).stream().sorted().toList();
    }

    private List<String> published() {
        return joined.read(0, 100).stream().map(each -> each.value().strip()).toList();
    }

    @SuppressWarnings("unchecked") // the class is not on the class path of the tests
    private WorkflowHandle<String> raffle(String name) throws ClassNotFoundException {
        return node.workflows().handle((Class<WorkflowCode<String, String>>) program.loadClass("club.Raffle"), name);
    }

    private void write(String method, String... arguments) throws IOException {
        String outcome = call(
                "POST",
                "beans/call?bean=Club&method=" + method + "&idempotencyKey=" + UUID.randomUUID(),
                "{\"input\":[\"" + String.join("\",\"", arguments) + "\"]}");
        assertTrue(outcome.contains("\"done\":1"), outcome);
    }

    private String call(String method, String target, String body) throws IOException {
        return call(api, method, target, body);
    }

    /** Calls the management API as an administrator, and returns the body of its successful response. */
    static String call(ManagementApi api, String method, String target, String body) throws IOException {
        String[] parts = target.split("\\?", 2);
        ApiResponse response = api.handle(new ApiRequest(
                method,
                parts[0],
                parts[1],
                Map.of("Muster-Request", "1")::get,
                new ByteArrayInputStream(body.getBytes(StandardCharsets.UTF_8)),
                "ada",
                "muster-admin"::equals));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        response.body().writeTo(out);
        String text = out.toString(StandardCharsets.UTF_8);
        assertEquals(200, response.status(), text);
        return text;
    }

    @Override
    public void close() throws IOException {
        api.stop();
        container.close();
        program.close();
    }
}

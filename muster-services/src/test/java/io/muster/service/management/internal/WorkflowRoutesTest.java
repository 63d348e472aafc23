package io.muster.service.management.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Sensitive;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Request;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class WorkflowRoutesTest {
    private static final String ADMIN = "a".repeat(32);
    private static final String MONITOR = "m".repeat(32);
    private static final Map<String, String> KEYS = Map.of(
            "muster.shards", "1", "muster.management.admin-token", ADMIN, "muster.management.monitor-token", MONITOR);

    private final Map<String, ManagementApi> apis = new HashMap<>();
    private final Map<String, Entities<Mailer>> mailers = new HashMap<>();

    @AutoClose
    private final ServiceCluster cluster =
            new ServiceCluster(1, KEYS, this::register, Service.ENTITIES, Service.WORKFLOWS);

    public record Note(String text) {}

    public record Voucher(String text, @Sensitive String code) {}

    public interface Mailer {
        @Rpc(persisted = true)
        void send(String text);
    }

    public interface Printer {
        void print(String text);
    }

    public record Desk(Printer printer) implements WorkflowCode<Note, String> {
        @Override
        public String run(Note note, WorkflowContext wf) {
            wf.publish("seen", note);
            Request<Note> request = wf.receiveRequest("ask", Note.class);
            request.answer(new Voucher(request.value().text(), "pin-1234"));
            wf.receive("for-" + wf.key(), Long.class);
            printer.print(note.text());
            return note.text();
        }
    }

    private void register(Services services) {
        Printer printer = services.workflowRegistry()
                .activities(
                        Printer.class,
                        text -> {
                            throw new IllegalStateException(
                                    "jammed by " + text, new IOException("cannot print " + text));
                        },
                        name -> ActivityOptions.DEFAULT.withRetries(0));
        services.workflowRegistry().register(Desk.class, WorkflowOptions.named("desk"), () -> new Desk(printer));
        Mailer mailer = text -> {
            throw new IllegalStateException("cannot send " + text);
        };
        mailers.put(
                services.node().id(),
                services.entities()
                        .register(EntityType.builder("mailer", Mailer.class, context -> mailer)
                                .maxDeliveries(1)
                                .build()));
        apis.put(services.node().id(), new ManagementApi(services, key -> Optional.empty()));
    }

    /** Sends "METHOD path?query" with a body in which single quotes stand for double ones, and checks the status. */
    private String send(String node, String token, int status, String line, String body) throws IOException {
        String[] parts = line.split("[ ?]", 3);
        ApiResponse response = apis.get(node)
                .handle(new ApiRequest(
                        parts[0],
                        parts[1],
                        parts.length > 2 ? parts[2] : "",
                        Map.of("Authorization", "Bearer " + token)::get,
                        new ByteArrayInputStream(body.replace('\'', '"').getBytes(UTF_8)),
                        null,
                        role -> false));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        response.body().writeTo(out);
        assertEquals(status, response.status(), out::toString);
        return out.toString(UTF_8).replace('"', '\'');
    }

    private void expect(int status, String text, String line, String body) throws IOException {
        String answer = send("n1", ADMIN, status, line, body);
        assertTrue(answer.contains(text), answer);
    }

    private void start(String key, String more) throws IOException {
        expect(
                200,
                "'created':true",
                "POST workflows/start?type=desk&key=" + key + more,
                "{'input':{'text':'private'}}");
    }

    private WorkflowState state(String key) {
        cluster.sim().runFor(Duration.ofSeconds(1));
        return cluster.on("n1").workflows().execution("desk", key).describe().state();
    }

    @Test
    void aMonitorSeesNoValueAndNoStackTrace() throws IOException {
        start("k", "&attribute=customer=42");
        expect(200, "'answer':{", "POST workflows/request?type=desk&key=k&name=ask", "{'value':{'text':'private'}}");
        expect(200, "done", "POST workflows/signal?type=desk&key=k&name=ask", "{'value':{'text':'private'}}");
        cluster.on("n1").workflows().execution("desk", "k").signal("for-k", 1L);
        assertEquals(WorkflowState.FAILED, state("k"));

        expect(200, "'input':{'text':'private'}", "GET workflows/execution?type=desk&key=k", "");
        expect(200, "IOException: cannot print private", "GET workflows/history?type=desk&key=k", "");
        expect(200, "{'seen':{'text':'private'}}", "GET workflows/published?type=desk&key=k", "");
        for (String route : List.of(
                "workflows/execution?type=desk&key=k",
                "workflows/history?type=desk&key=k",
                "workflows/published?type=desk&key=k",
                "workflows/search?attribute=customer=42",
                "workflows",
                "events/recent")) {
            String shown = send("n1", MONITOR, 200, "GET " + route, "");
            assertFalse(shown.contains("private") || shown.contains(".java:"), shown);
        }
        send("n1", MONITOR, 403, "POST workflows/export?type=desk&key=k", "");
    }

    @Test
    void aMonitorSeesNoArgumentsOfADeadLetter() throws IOException {
        mailers.get("n1").ref("x").tell(mailer -> mailer.send("private"));
        cluster.sim().runFor(Duration.ofSeconds(5));

        assertTrue(send("n1", ADMIN, 200, "GET dead-letters", "").matches(".*'arguments':'[^'].*"));
        String shown = send("n1", MONITOR, 200, "GET dead-letters", "");
        assertTrue(shown.contains("'arguments':''") && !shown.contains("private"), shown);
    }

    @Test
    void everyNodeMasksTheAnswerToARequest() throws IOException {
        start("k", "");
        for (String node : List.of("n1", "n2", "n3")) {
            String answer = send(
                    node,
                    ADMIN,
                    200,
                    "POST workflows/request?type=desk&key=k&name=ask&idempotencyKey=1",
                    "{'value':{'text':'hi'}}");
            assertTrue(answer.contains("'text':'hi'") && !answer.contains("pin-1234"), answer);
        }
    }

    @Test
    void aValueThatDoesNotFitIsRefusedBeforeAnythingIsSent() throws IOException {
        String signal = "POST workflows/signal?type=desk&key=k&name=";
        expect(400, "MUSTER-0963", "POST workflows/start?type=desk&key=k", "{'input':{'txt':'a'}}");
        expect(400, "missing", "POST workflows/start?type=desk&key=k", "");
        expect(404, "[desk]", "POST workflows/start?type=java.io.File&key=k", "{'input':1}");
        start("k", "&delay=1h");
        expect(400, "MUSTER-0963", signal + "ask", "{'value':5}");
        expect(400, "cannot be null", signal + "ask", "{'value':null}");
        expect(400, "It knows ask (Note)", signal + "aks", "{'value':5}");
        expect(400, "MUSTER-0962", signal + "ask&valueType=java.io.File", "{'value':'x'}");
        expect(200, "'unreadSignals':[]", "GET workflows/execution?type=desk&key=k", "");
    }

    @Test
    void aComputedNameIsKnownToTheNodeThatHasRunTheCode() throws IOException {
        // A node that still verifies its code would replay the execution, and learn the name too.
        cluster.sim().runFor(Duration.ofSeconds(5));
        start("k", "&signal=ask&value={\"text\":\"hi\"}");
        assertEquals(WorkflowState.WAITING, state("k"));

        int knowing = 0;
        for (String node : List.of("n1", "n2", "n3")) {
            if (send(node, MONITOR, 200, "GET workflows/types", "").contains("'for-k':['Long']")) {
                send(node, ADMIN, 200, "POST workflows/signal?type=desk&key=k&name=for-k&value=7", "");
                knowing++;
            }
        }

        assertEquals(1, knowing);
        assertEquals(WorkflowState.FAILED, state("k"));
    }

    @Test
    void anActionOnManyNeedsAFilterOrConsent() throws IOException {
        start("a", "&attribute=customer=1&attribute=region=eu");
        start("b", "&attribute=customer=1&attribute=region=us");
        String terminate = "POST workflows/apply?action=terminate";
        expect(400, "MUSTER-0966", terminate + "&type=&all=&limit=5", "");
        expect(400, "name=value", terminate + "&attribute=customer", "");
        expect(400, "twice", terminate + "&attribute=region=eu&attribute=region=us", "");
        expect(400, "a time such as", terminate + "&since=yesterday", "");
        expect(200, "'matched':2,'changed':0", terminate + "&all=true&dryRun=true", "");
        expect(200, "'matched':1,'changed':1", terminate, "{'attribute':{'customer':1,'region':'eu'}}");

        assertEquals(List.of(WorkflowState.TERMINATED, WorkflowState.WAITING), List.of(state("a"), state("b")));
    }
}

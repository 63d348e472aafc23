package io.muster.example;

import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.RequestRefusedException;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.json.JsonArrayBuilder;
import jakarta.json.JsonObject;
import jakarta.json.JsonValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** REST routes that start, steer and inspect orders. Any node answers for any order. */
@ApplicationScoped
@Path("/orders")
public class OrderResource {
    private static final long WAIT_MAX = Duration.ofDays(1).toMillis();
    private static final String CUSTOMER = "customer";

    private final Workflows workflows;

    /** Creates the resource with the injected client. */
    @Inject
    public OrderResource(Workflows workflows) {
        this.workflows = workflows;
    }

    /** Starts an order. A repetition with the same body changes nothing. A search finds it by its customer. */
    @PUT
    @Path("/{id}")
    public Response start(@PathParam("id") String id, @Nullable String text) {
        JsonObject body = Rest.body(text);
        Order order = new Order(
                Rest.number(body, "cents", 1),
                body.containsKey("sleepMs") ? Rest.number(body, "sleepMs", 0) : 0,
                body.containsKey("approvalMs") ? Rest.number(body, "approvalMs", 0) : WAIT_MAX);
        String customer = Rest.optionalString(body, CUSTOMER);
        String runId = Rest.checked(() -> start(id, order, customer)).runId();
        return Rest.json(202, "id", id, "runId", runId);
    }

    private WorkflowHandle<String> start(String id, Order order, @Nullable String customer) {
        return customer == null
                ? workflows.start(OrderFlow.class, id, order)
                : workflows.start(OrderFlow.class, id, order, StartOptions.DEFAULT.withAttribute(CUSTOMER, customer));
    }

    /** Approves or rejects an order, also before it waits for that. With {@code waitMs}, it waits for the answer. */
    @POST
    @Path("/{id}/approval")
    public Response approve(
            @PathParam("id") String id,
            @HeaderParam("Idempotency-Key") @Nullable String key,
            @QueryParam("waitMs") @Nullable String waitMs,
            @Nullable String text)
            throws InterruptedException {
        JsonValue given = Rest.body(text).get("approved");
        if (!JsonValue.TRUE.equals(given) && !JsonValue.FALSE.equals(given)) {
            throw Rest.bad("\"approved\" must be true or false");
        }
        boolean approved = JsonValue.TRUE.equals(given);
        String once = key == null || key.isEmpty() ? null : key;
        Duration wait = Duration.ofMillis(Rest.parameter("waitMs", waitMs, 0, WAIT_MAX));
        if (wait.isPositive()) {
            try {
                Confirmation answer = order(id).request(OrderFlow.APPROVAL, approved, Confirmation.class, once, wait);
                return Rest.json(200, "cents", answer.cents(), "pickupCode", answer.pickupCode());
            } catch (RequestRefusedException e) {
                return Rest.json(422, "message", e.getMessage());
            } catch (TimeoutException stillStored) {
                return Rest.json(202, "id", id);
            } catch (IllegalArgumentException e) {
                throw Rest.bad(String.valueOf(e.getMessage()));
            }
        }
        return Rest.checked(() -> {
            order(id).signal(OrderFlow.APPROVAL, approved, once);
            return Rest.json(202, "id", id);
        });
    }

    /** Asks an order to cancel. */
    @POST
    @Path("/{id}/cancel")
    public Response cancel(@PathParam("id") String id) {
        order(id).cancel();
        return Rest.json(202, "id", id);
    }

    /** Describes an order, after waiting at most {@code waitMs} for its end. */
    @GET
    @Path("/{id}")
    public Response describe(@PathParam("id") String id, @QueryParam("waitMs") @Nullable String waitMs)
            throws InterruptedException {
        WorkflowHandle<String> order = order(id);
        WorkflowInfo info = order.await(Duration.ofMillis(Rest.parameter("waitMs", waitMs, 0, WAIT_MAX)));
        String status = info.status().isEmpty() ? OrderFlow.FIRST_STATUS : info.status();
        String result = info.state() == WorkflowState.COMPLETED ? order.poll().orElse(null) : null;
        String failure = info.failure().isEmpty() ? null : info.failure();
        return Rest.json(200, "state", info.state(), "status", status, "result", result, "failure", failure);
    }

    /** Returns what the customer has paid, which the order publishes. It is null if nothing is published. */
    @GET
    @Path("/{id}/charged")
    public Response charged(@PathParam("id") String id) {
        return Rest.json(
                200, "cents", order(id).published(OrderFlow.CHARGED, Long.class).orElse(null));
    }

    /** Continues a failed order. */
    @POST
    @Path("/{id}/retry")
    public Response retry(@PathParam("id") String id) {
        order(id).retry();
        return Rest.json(202, "id", id);
    }

    /** Returns the recorded steps of an order. */
    @GET
    @Path("/{id}/history")
    public Response history(@PathParam("id") String id) {
        JsonArrayBuilder steps = Rest.JSON.createArrayBuilder();
        for (HistoryEntry step : order(id).history()) {
            steps.add(Rest.JSON
                    .createObjectBuilder()
                    .add("slot", step.slot())
                    .add("kind", step.kind().name())
                    .add("name", step.name())
                    .add("outcome", step.outcome().name())
                    .add("time", step.time().toEpochMilli()));
        }
        return Response.ok(steps.build().toString(), MediaType.APPLICATION_JSON).build();
    }

    /** Returns a page of order ids, those of a customer with the latest first. The last page has an empty cursor. */
    @GET
    public Response list(
            @QueryParam("state") @Nullable String state,
            @QueryParam("cursor") @Nullable String cursor,
            @QueryParam(CUSTOMER) @Nullable String customer) {
        WorkflowQuery query = WorkflowQuery.ALL
                .withType(OrderFlow.NAME)
                .withState(state(state))
                .withCursor(cursor);
        WorkflowSearch search = WorkflowSearch.ALL
                .withType(OrderFlow.NAME)
                .withState(state(state))
                .withCursor(cursor);
        WorkflowPage page = Rest.checked(() ->
                customer == null ? workflows.list(query) : workflows.search(search.withAttribute(CUSTOMER, customer)));
        String ids = page.executions().stream().map(WorkflowInfo::key).collect(Collectors.joining(","));
        return Rest.json(200, "ids", ids, "cursor", page.cursor());
    }

    private static @Nullable WorkflowState state(@Nullable String text) {
        if (text == null || text.isEmpty()) {
            return null;
        }
        return Stream.of(WorkflowState.values())
                .filter(state -> state.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(
                        () -> Rest.bad("state must be one of " + List.of(WorkflowState.values()) + ", not " + text));
    }

    private WorkflowHandle<String> order(String id) {
        return Rest.checked(() -> workflows.handle(OrderFlow.class, id));
    }
}

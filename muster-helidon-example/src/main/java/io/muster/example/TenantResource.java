package io.muster.example;

import io.muster.service.job.Enqueued;
import io.muster.service.job.Jobs;
import io.muster.service.job.Overlap;
import io.muster.service.job.StoredSchedule;
import io.muster.service.job.StoredSchedules;
import io.muster.service.workflow.StartOptions;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.json.JsonObject;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Response;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** REST routes that enqueue the {@link TenantJobs}, and that store a report schedule for each tenant. */
@ApplicationScoped
@Path("/tenants/{tenant}")
public class TenantResource {
    private final Jobs jobs;
    private final StoredSchedules schedules;

    /** Creates the resource with the injected services. */
    @Inject
    public TenantResource(Jobs jobs, StoredSchedules schedules) {
        this.jobs = jobs;
        this.schedules = schedules;
    }

    /** Enqueues a mail to the body's {@code to}, once for each idempotency key. */
    @POST
    @Path("/mails")
    public Response mail(
            @PathParam("tenant") String tenant,
            @HeaderParam("Idempotency-Key") @Nullable String key,
            @QueryParam("delayMs") @Nullable String delayMs,
            @Nullable String body) {
        var mail = new TenantJobs.Mail(tenant, Rest.string(Rest.body(body), "to"));
        Duration delay = Duration.ofMillis(
                Rest.parameter("delayMs", delayMs, 0, Duration.ofDays(365).toMillis()));
        var job = Rest.checked(() -> jobs.of(TenantJobs::sendMail)
                .enqueue(
                        key == null ? null : tenant + "/" + key,
                        mail,
                        optionsOf(tenant).withDelay(delay)));
        return Rest.json(202, "key", job.key(), "created", job.created());
    }

    /** Enqueues one call of the partner for each of the tenant's items that has no job yet. */
    @POST
    @Path("/sync")
    public Response sync(@PathParam("tenant") String tenant, @QueryParam("items") @Nullable String count) {
        List<TenantJobs.Item> items = LongStream.rangeClosed(1, Rest.parameter("items", count, 10, 100_000))
                .mapToObj(number -> new TenantJobs.Item(tenant, number))
                .toList();
        List<Enqueued> outcomes = Rest.checked(() -> jobs.of(TenantJobs::syncItem)
                .enqueueAll(items, item -> tenant + "/" + item.number(), _ -> optionsOf(tenant)));
        return Rest.json(
                202,
                "created",
                outcomes.stream()
                        .filter(job -> job.outcome() == Enqueued.Outcome.CREATED)
                        .count());
    }

    /** Refreshes the tenant's data after a change. A burst of changes costs one run, and the last is never missed. */
    @POST
    @Path("/refresh")
    public Response refresh(@PathParam("tenant") String tenant) {
        var job = Rest.checked(() -> jobs.of(TenantJobs::refresh)
                .enqueue(
                        tenant,
                        tenant,
                        optionsOf(tenant)
                                .withDelay(Duration.ofSeconds(2))
                                .withIfClosed(StartOptions.IfClosed.REPLACE)));
        return Rest.json(202, "created", job.created());
    }

    /** Takes a sign of life. An alarm follows unless the next one arrives within {@code silenceMs}. */
    @POST
    @Path("/alive")
    public Response alive(@PathParam("tenant") String tenant, @QueryParam("silenceMs") @Nullable String silenceMs) {
        Duration silence = Duration.ofMillis(Rest.parameter(
                "silenceMs", silenceMs, 60_000, Duration.ofDays(365).toMillis()));
        var job = Rest.checked(() -> jobs.of(TenantJobs::alarm)
                .reschedule(tenant, tenant, optionsOf(tenant).withDelay(silence)));
        return Rest.json(202, "key", job.key());
    }

    /** Creates or updates the tenant's report schedule from the body's {@code cron} and optional {@code zone}. */
    @PUT
    @Path("/report")
    public Response scheduleReport(@PathParam("tenant") String tenant, @Nullable String body) {
        JsonObject times = Rest.body(body);
        String cron = Rest.string(times, "cron");
        ZoneId zone = zone(Objects.requireNonNullElse(Rest.optionalString(times, "zone"), "UTC"));
        boolean created = Rest.checked(() -> schedules.put(
                "report/" + tenant,
                StoredSchedule.cron(cron, zone).withOverlap(Overlap.QUEUE),
                jobs.of(TenantJobs::report),
                tenant,
                optionsOf(tenant)));
        return Rest.json(created ? 201 : 200, "schedule", "report/" + tenant);
    }

    /** Deletes the tenant's report schedule. */
    @DELETE
    @Path("/report")
    public Response deleteReport(@PathParam("tenant") String tenant) {
        return Rest.json(200, "deleted", Rest.checked(() -> schedules.delete("report/" + tenant)));
    }

    private static StartOptions optionsOf(String tenant) {
        return StartOptions.DEFAULT.withQueueKey(tenant).withAttribute("tenant", tenant);
    }

    private static ZoneId zone(String name) {
        try {
            return ZoneId.of(name);
        } catch (DateTimeException wrong) {
            throw Rest.bad("\"zone\" must be a time zone such as Europe/Oslo");
        }
    }
}

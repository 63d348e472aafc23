package io.muster.example;

import io.muster.service.schedule.ClusterSchedules;
import io.muster.service.schedule.RunRecord;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;

/** REST routes that show what a schedule has run and skipped, and that run it now. */
@ApplicationScoped
@Path("/schedules/{name}")
public class ScheduleResource {
    private final ClusterSchedules schedules;

    /** Creates the resource with the injected service. */
    @Inject
    public ScheduleResource(ClusterSchedules schedules) {
        this.schedules = schedules;
    }

    /** Requests one extra run. Unlike a direct call of the task, it never overlaps another run. */
    @POST
    @Path("runs")
    public Response runNow(@PathParam("name") String name) {
        return Rest.checked(() -> {
            schedules.trigger(name);
            return Response.accepted().build();
        });
    }

    /** Returns the last 100 records, oldest first. */
    @GET
    @Path("records")
    public Response records(@PathParam("name") String name) {
        var records = Rest.JSON.createArrayBuilder();
        for (RunRecord record : Rest.checked(() -> schedules.records(name))) {
            records.add(Rest.JSON
                    .createObjectBuilder()
                    .add("from", record.from().toEpochMilli())
                    .add("to", record.to().toEpochMilli())
                    .add("count", record.count())
                    .add("outcome", record.outcome().name())
                    .add("attempt", record.attempt()));
        }
        return Response.ok(records.build().toString(), MediaType.APPLICATION_JSON)
                .build();
    }
}

package io.muster.example;

import io.muster.service.schedule.ClusterSchedules;
import io.muster.service.schedule.RunRecord;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.json.Json;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;

/** REST route that shows what a schedule has run and skipped. */
@ApplicationScoped
@Path("/schedules/{name}/records")
public class ScheduleResource {
    private final ClusterSchedules schedules;

    /** Creates the resource with the injected service. */
    @Inject
    public ScheduleResource(ClusterSchedules schedules) {
        this.schedules = schedules;
    }

    /** Returns the last 100 records, oldest first. */
    @GET
    public Response records(@PathParam("name") String name) {
        var records = Json.createArrayBuilder();
        for (RunRecord record : Rest.checked(() -> schedules.records(name))) {
            records.add(Json.createObjectBuilder()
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

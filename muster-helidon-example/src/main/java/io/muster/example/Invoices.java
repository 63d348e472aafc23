package io.muster.example;

import io.muster.cdi.Job;
import io.muster.service.job.Jobs;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.StartOptions;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Collects invoices from the {@link Partner}, once each, however often an attempt or an operator repeats the job. */
@ApplicationScoped
@Path("/invoices")
public class Invoices {
    private final Jobs jobs;
    private final Partner partner;
    private final ActivityContext attempt;

    /** Creates the resource with the injected services. */
    @Inject
    public Invoices(Jobs jobs, Partner partner, ActivityContext attempt) {
        this.jobs = jobs;
        this.partner = partner;
        this.attempt = attempt;
    }

    /** Enqueues the collection of the body's {@code cents}. */
    @PUT
    @Path("/{id}")
    public Response enqueue(@PathParam("id") String id, @Nullable String text) {
        long cents = Rest.number(Rest.body(text), "cents", 1);
        var job = Rest.checked(() -> jobs.of(Invoices::collect).enqueue(id, cents, StartOptions.DEFAULT));
        return Rest.json(202, "id", id, "created", job.created());
    }

    /** The key is the same in each attempt, and after an operator's retry. */
    @Job(name = "invoice", retries = 1)
    void collect(Long cents) throws IOException {
        partner.charge(attempt.key(), attempt.workflowKey(), cents);
    }
}

package io.muster.example;

import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.WorkflowFailure;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** Sends the effect of the calling activity to the sink, and turns a refusal into the activity's failure. */
@Dependent
public class OrderEffects {
    private static final Logger LOG = System.getLogger(OrderEffects.class.getName());
    private static final int UNPROCESSABLE = 422;

    private final Sink sink;
    private final Partner partner;
    private final ActivityContext activity;

    @Inject
    OrderEffects(Sink sink, Partner partner, ActivityContext activity) {
        this.sink = sink;
        this.partner = partner;
        this.activity = activity;
    }

    void charge(long cents) {
        partner.connect();
        send("charge", cents);
    }

    void send(String kind, long cents) {
        int status = sink.send(new Sink.Effect(
                kind, activity.workflowKey(), activity.token(), activity.key(), activity.attempt(), cents));
        if (!sink.configured()) {
            LOG.log(Level.INFO, () -> "order " + activity.workflowKey() + ": " + kind);
        }
        if (status == UNPROCESSABLE) {
            // This exception is never retried.
            throw new WorkflowFailure("the sink refused " + kind);
        }
        if (status != Sink.TAKEN) {
            throw new IllegalStateException(
                    status == Sink.NO_ANSWER ? "the sink did not answer" : "the sink answered " + status);
        }
    }
}

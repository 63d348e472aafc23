package io.muster.example;

import io.muster.MusterConfig;
import io.muster.service.schedule.ClusterSchedules;
import io.muster.service.schedule.Misfire;
import io.muster.service.schedule.Schedule;
import io.muster.service.schedule.ScheduledRun;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.io.IOException;
import org.eclipse.microprofile.config.Config;

/** Two schedules with the same times and different misfire policies. Each run sends an effect to the {@link Sink}. */
@ApplicationScoped
public class Jobs {
    private final Sink sink;

    /** Creates the bean with the injected sink. */
    @Inject
    public Jobs(Sink sink) {
        this.sink = sink;
    }

    /** The default times depend on another setting, so the schedules are registered in code and not by annotation. */
    void register(
            @Observes @Initialized(ApplicationScoped.class) Object event,
            ClusterSchedules schedules,
            Config config,
            MusterConfig muster) {
        Schedule times = Schedule.cron(config.getOptionalValue("example.cron", String.class)
                .orElse(sink.configured() ? "* * * * * *" : "0 * * * * *"));
        if (!muster.membership().witness()) {
            schedules.register("all", times.withMisfire(Misfire.ALL), this::run);
            schedules.register("latest", times.withMisfire(Misfire.LATEST), this::run);
        }
    }

    private void run(ScheduledRun run) throws IOException {
        long due = run.scheduledTime().toEpochMilli();
        int answer = sink.send(new Sink.Effect("run", run.name(), run.token(), "", run.attempt(), due));
        if (answer != Sink.TAKEN) {
            throw new IOException(answer == Sink.NO_ANSWER ? "the sink did not answer" : "the sink answered " + answer);
        }
    }
}

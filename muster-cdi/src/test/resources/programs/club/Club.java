package club;

import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.service.job.Jobs;
import io.muster.service.topic.DurableTopic;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.Workflows;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.util.Map;
import java.util.TreeMap;

/** A bean whose write starts each kind of work. */
@Replicated
public class Club {
    private final Map<String, String> members = new TreeMap<>();

    @Inject
    Jobs jobs;

    @Inject
    Workflows workflows;

    @Inject
    @Named("joined")
    DurableTopic<String> joined;

    @Write
    public void join(String name, String queue) {
        members.put(name, queue);
        jobs.of(Mailer::send).enqueue(null, name, StartOptions.DEFAULT.withQueue(queue));
        workflows.start(Raffle.class, name, name);
        joined.publish(name + " ".repeat(300));
    }

    @Write
    public void leave(String name) {
        members.remove(name);
    }
}

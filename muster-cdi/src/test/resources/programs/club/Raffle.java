package club;

import io.muster.cdi.Workflow;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;

/** A workflow that shows a random value as its status, and returns it after a signal. */
@Workflow(name = "raffle")
public class Raffle implements WorkflowCode<String, String> {
    @Override
    public String run(String name, WorkflowContext context) {
        String ticket = Long.toString(context.random().nextLong());
        context.status(ticket);
        context.receive("draw", String.class);
        return ticket;
    }
}

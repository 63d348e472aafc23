package rental;

import io.muster.cdi.Workflow;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import jakarta.inject.Inject;

/** Rents a bike against a deposit, and takes it back if there is none. */
@Workflow
public class Rental implements WorkflowCode<String, String> {
    @Inject
    Dock dock;

    @Inject
    Deposits deposits;

    @Override
    public String run(String rider, WorkflowContext wf) throws Exception {
        int bike = dock.release();
        wf.compensate(dock::lock);
        return "bike " + bike + ", deposit " + deposits.hold(rider);
    }
}

package io.muster.mvstore;

import io.muster.service.Services;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowOptions;
import java.util.SplittableRandom;

/** A workflow of one activity, whose result of about 100 characters depends on its input. */
record Receipt(Printer printer) implements WorkflowCode<Integer, String> {
    interface Printer {
        String print(int number);
    }

    static String text(int number) {
        StringBuilder text = new StringBuilder("receipt-" + number);
        new SplittableRandom(number).longs(6).forEach(bits -> text.append(Long.toHexString(bits)));
        return text.toString();
    }

    static void register(Services services) {
        var registry = services.workflowRegistry();
        Printer printer = registry.activities(Printer.class, Receipt::text, name -> ActivityOptions.DEFAULT);
        registry.register(Receipt.class, WorkflowOptions.named("receipt"), () -> new Receipt(printer));
    }

    @Override
    public String run(Integer number, WorkflowContext wf) {
        return printer.print(number);
    }
}

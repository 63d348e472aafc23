package io.muster.cdi.extension.validation.checks;

import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.model.Stages;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.JdkModel;
import io.muster.cdi.extension.validation.flow.Sites;
import io.muster.cdi.extension.validation.flow.Trace;
import io.muster.codes.DeploymentWarnings;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Warns of a write whose {@code Uni} is the argument of an operator that may never subscribe to it (problem 1151). */
record EagerWriteCheck(DataFlow flow, String where, Problems problems) {
    /** The classes whose operators subscribe to all their arguments. */
    private static final Pattern COMBINES = Pattern.compile(".*/(Uni(Zip|And|Join)|MultiCreate).*");

    void run() {
        for (Trace.Call call : flow.trace().calls) {
            if (call.effect().write()
                    && Stages.returnsUni(call.effect().method())
                    && !call.site().chain().reviewed()) {
                check(call);
            }
        }
    }

    private void check(Trace.Call write) {
        Set<HeapObject> results = new HashSet<>(Set.of(new HeapObject.Given(write.site(), List.of())));
        for (JdkModel.Call operator : flow.trace().operators) {
            if (!Collections.disjoint(results, operator.receiver().objects())) {
                results.addAll(operator.context().allocate().objects());
            }
            if (!COMBINES.matcher(operator.use().owner()).matches()
                    && operator.arguments().stream().anyMatch(each -> !Collections.disjoint(results, each.objects()))) {
                problems.report(
                        Severity.WARNING,
                        DeploymentWarnings.EAGER_WRITE,
                        where,
                        "passes the Uni of " + write.effect().where() + " to " + operator.name()
                                + ". The call starts the write, even if the pipeline never reaches this step."
                                + " Pass () -> ... instead, and use chain(() -> ...) in place of replaceWith",
                        flow.sites().place(write.site()),
                        Sites.id(write.site()) + operator.name());
            }
        }
    }
}

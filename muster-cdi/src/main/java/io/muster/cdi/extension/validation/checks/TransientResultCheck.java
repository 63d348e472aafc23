package io.muster.cdi.extension.validation.checks;

import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.flow.BeanEffects;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.Heap;
import io.muster.cdi.extension.validation.flow.Trace;
import io.muster.codes.DeploymentWarnings;

/** Warns of a caller that reads a transient field of a result, to which a write assigns a value (problem 1152). */
record TransientResultCheck(BeanEffects effects, DataFlow flow, String where, Problems problems) {
    void run() {
        for (Trace.Load load : flow.trace().loads) {
            // A caller that also assigns the field computes it again, as for a cached hash code.
            if (load.slot().startsWith(Heap.TRANSIENT)
                    && !flow.trace().assignedTransients.contains(load.slot())
                    && !load.site().chain().reviewed()) {
                flow.trace().calls.stream()
                        .filter(call -> load.holder().objects().stream().anyMatch(call::returns))
                        .forEach(call -> check(load, call));
            }
        }
    }

    private void check(Trace.Load load, Trace.Call call) {
        effects.all().stream()
                .filter(each ->
                        each.write() && each.flow().trace().assignedTransients.contains(load.slot()))
                .findFirst()
                .ifPresent(write -> problems.report(
                        Severity.WARNING,
                        DeploymentWarnings.TRANSIENT_NOT_COPIED,
                        where,
                        "reads the " + load.slot() + " from the result of "
                                + call.effect().where()
                                + ". The result is a copy, which lacks the value that " + write.where()
                                + " assigns. Remove transient. To keep the field out of a database or of JSON, use"
                                + " that library's annotation",
                        flow.sites().place(load.site()),
                        load.slot()));
    }
}

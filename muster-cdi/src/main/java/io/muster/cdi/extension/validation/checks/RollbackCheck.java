package io.muster.cdi.extension.validation.checks;

import io.muster.bytecode.ClassFile;
import io.muster.cdi.Write;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.model.Stages;
import io.muster.cdi.extension.validation.declarations.MethodTable;
import io.muster.cdi.extension.validation.flow.ApplicationClasses;
import io.muster.cdi.extension.validation.flow.CallChain;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.Sites;
import io.muster.codes.DeploymentErrors;
import java.lang.classfile.Opcode;
import java.lang.reflect.Method;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reports a write that would keep the changes of a failed write with {@code rollback = true} (problem 1153). Only the
 * write of a log entry rolls back, and only if it fails itself.
 */
record RollbackCheck(MethodTable table, Method outer, Sites sites, Severity certain, Problems problems) {
    private static final String STAGE = "(java/util/concurrent/Complet|io/smallrye/mutiny/)[\\w/]+\\.";
    private static final Pattern OPERATES = Pattern.compile(STAGE + ".*");
    private static final Pattern RECOVERS = Pattern.compile(STAGE + "(exceptionally|handle|recover|onItemOrFail)\\w*");
    private static final Pattern WAITS = Pattern.compile(STAGE + "(join|get|getNow|await)");

    void run() {
        for (CallChain callee : sites.chains()) {
            List<Site> path = callee.calls();
            if (!path.isEmpty()
                    && !path.getLast().chain().reviewed()
                    && ApplicationClasses.executable(callee.type(), callee.method()) instanceof Method inner
                    && !inner.isBridge()
                    && rollsBack(inner.getAnnotation(Write.class))) {
                check(callee, inner, path);
            }
        }
    }

    private void check(CallChain callee, Method inner, List<Site> path) {
        String fault;
        // The failure of a migration discards all its changes.
        if (!table.isHook(outer) && !rollsBack(table.annotation(outer, Write.class))) {
            fault = "does not roll back itself, so a failed call keeps its changes. Add @Write(rollback = true) to "
                    + outer.getName() + ", and let the exception pass";
        } else if (path.stream().anyMatch(sites::survivesException) || losesFailedStage(inner, path)) {
            fault = "can succeed after that call has failed, which keeps its changes. Let the exception pass, and"
                    + " handle it in the caller of " + outer.getName();
        } else {
            return;
        }
        String where = table.where(outer);
        problems.report(
                certain,
                DeploymentErrors.ROLLBACK_IGNORED,
                where,
                "calls " + callee.member() + ", which has rollback = true, but " + fault,
                sites.place(path.getLast()),
                where + fault);
    }

    private static boolean rollsBack(@Nullable Write write) {
        return write != null && write.rollback();
    }

    /** Returns whether the failure ends up in a stage that the outer write may not fail with. */
    private boolean losesFailedStage(Method inner, List<Site> path) {
        List<Site> stages = path.stream()
                .filter(step -> (Stages.isAsync(inner) && step.equals(path.getLast())) || is(sites.use(step), OPERATES))
                .toList();
        return !stages.isEmpty()
                && (stages.stream().anyMatch(this::dropsResult)
                        || sites.using(use -> is(use, RECOVERS)).findAny().isPresent()
                        || (!Stages.isAsync(outer)
                                && sites.using(use -> is(use, WAITS)).allMatch(sites::survivesException)));
    }

    private boolean dropsResult(Site call) {
        return sites.around(call).stream()
                .skip(call.index() + 1L)
                .limit(1)
                .anyMatch(next -> next.opcode() == Opcode.POP);
    }

    private static boolean is(ClassFile.@Nullable Use use, Pattern calls) {
        return use != null && calls.matcher(use.owner() + "." + use.name()).matches();
    }
}

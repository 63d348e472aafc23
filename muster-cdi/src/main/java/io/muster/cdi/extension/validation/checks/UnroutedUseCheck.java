package io.muster.cdi.extension.validation.checks;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.bytecode.MethodBody;
import io.muster.cdi.extension.model.BeanMethod;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Deployment;
import io.muster.cdi.extension.model.DirectMethod;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.flow.CodeWalk;
import io.muster.cdi.extension.validation.flow.Sites;
import io.muster.codes.DeploymentErrors;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.lang.classfile.Opcode;
import org.jspecify.annotations.Nullable;

/** Reports other classes that use a replicated bean in a way that cannot be routed (problem 1019). */
record UnroutedUseCheck(Deployment deployment, CodeWalk code, Severity severity, Problems problems) {
    void check(Class<?> caller) {
        for (Class<?> owner : ClassMembers.hierarchy(caller)
                .filter(each -> !Classes.isOfJdk(each))
                .toList()) {
            try {
                for (String method : code.file(owner).methods()) {
                    check(caller, owner, method);
                }
            } catch (IOException e) {
                // CallerCheck reports the class, and such a call fails at run time.
                return;
            }
        }
    }

    private void check(Class<?> caller, Class<?> owner, String method) throws IOException {
        MethodBody body = code.file(owner).body(method);
        boolean onTarget = body.uses().stream()
                .anyMatch(use -> use.owner().equals("jakarta/interceptor/InvocationContext")
                        && use.name().equals("getTarget"));
        for (MethodBody.Instruction instruction : body.instructions()) {
            ClassFile.Use use = Sites.target(instruction);
            Class<?> used = use == null || CodeWalk.isForeign(use.owner().replace('/', '.'))
                    ? null
                    : Classes.load(use.owner(), owner).orElse(null);
            if (use == null || used == null || used.isAssignableFrom(caller)) {
                continue;
            }
            for (ReplicatedBean<?> bean : deployment.beans()) {
                String fault = used.isAssignableFrom(bean.javaClass()) ? fault(bean, use, onTarget) : null;
                if (fault != null && !isPartOfBean(owner, use)) {
                    String where = caller.getSimpleName() + "." + method.replaceAll("^lambda\\$|(\\$\\w+)*\\(.*", "");
                    // Through a supertype, the caller may use another class.
                    problems.report(
                            used == bean.javaClass() ? severity : Severity.WARNING,
                            DeploymentErrors.UNROUTED_CALL,
                            where,
                            fault,
                            "",
                            fault);
                }
            }
        }
    }

    private static @Nullable String fault(ReplicatedBean<?> bean, ClassFile.Use use, boolean onTarget) {
        String name = bean.javaClass().getSimpleName();
        if (use.opcode() == Opcode.GETFIELD || use.opcode() == Opcode.PUTFIELD) {
            // Behind a client proxy, the fields of the plain bean were out of reach too.
            return !bean.type().isAnnotationPresent(Singleton.class)
                    ? null
                    : "uses the field " + name + "." + use.name()
                            + ", but the injected object only forwards calls. Add a method to " + name
                            + ", and call that";
        }
        if (onTarget && use.isVirtual()) {
            return "calls " + name + "." + use.name() + " on the target of an interceptor, which is not routed. Inject "
                    + name + " into the interceptor, and call that";
        }
        return bean.directMethods().stream()
                .filter(each -> each.kind() == DirectMethod.Kind.INTERNAL
                        && Classes.signature(each.method()).equals(use.method()))
                .map(each -> "calls " + each.where() + ", which " + each.refusal())
                .findFirst()
                .orElse(null);
    }

    /** Returns whether a write or read makes the call, which then is a part of it. */
    private boolean isPartOfBean(Class<?> owner, ClassFile.Use use) {
        for (ReplicatedBean<?> bean : deployment.beans()) {
            for (BeanMethod method : bean.methods()) {
                if (use.isVirtual()
                        && code.from(method.invoker().method(), bean.javaClass(), _ -> true).steps().stream()
                                .anyMatch(step -> step.in() == owner
                                        && step.use().method().equals(use.method()))) {
                    return true;
                }
            }
        }
        return false;
    }
}

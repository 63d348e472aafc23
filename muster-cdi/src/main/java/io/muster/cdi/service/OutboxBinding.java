package io.muster.cdi.service;

import io.muster.bytecode.ClassFile;
import io.muster.cdi.extension.model.InjectionSite;
import io.muster.codes.DeploymentErrors;
import io.muster.service.Service;
import io.muster.service.outbox.Outbox;
import java.io.IOException;
import java.lang.reflect.Member;
import java.lang.reflect.Parameter;
import java.util.Set;

/** Enables the outbox if a class injects it. */
final class OutboxBinding implements ServiceBinding {
    private static final String OUTBOX = Outbox.class.getName().replace('.', '/');
    private static final Set<String> WRITES = Set.of("enqueue", "start", "signal", "tell", "publish");

    @Override
    public void inspect(InjectionSite site, Inspection inspection) {
        if (site.rawType() == Outbox.class) {
            inspection.enable(Service.OUTBOX);
            inspection.requireDatabase(new DatabaseUser(
                    DeploymentErrors.OUTBOX_WITHOUT_DATABASE + " " + site.where() + ": injects the outbox",
                    false,
                    null,
                    writesInJta(site) ? site.where() + ": is called without on(connection)" : null));
        }
    }

    /** Returns whether the class of an injection point visibly writes rows in the caller's JTA transaction. */
    private static boolean writesInJta(InjectionSite site) {
        Member member = site.element() instanceof Parameter parameter
                ? parameter.getDeclaringExecutable()
                : (Member) site.element();
        try {
            ClassFile file = ClassFile.of(member.getDeclaringClass());
            for (String method : file.methods()) {
                if (file.uses(method).stream()
                        .anyMatch(use -> use.owner().equals(OUTBOX) && WRITES.contains(use.name()))) {
                    return true;
                }
            }
        } catch (IOException generated) {
            // The first call is refused instead.
        }
        return false;
    }
}

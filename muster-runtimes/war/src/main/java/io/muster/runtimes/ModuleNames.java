package io.muster.runtimes;

import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import jakarta.inject.Inject;

/** A replicated bean whose write is the first use of a bean with a resource of the server. */
@Replicated
public class ModuleNames {
    @Inject
    NamespaceResource.InWrite module;

    @Write
    public boolean found() {
        return module.found();
    }
}

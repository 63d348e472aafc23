package io.muster.cdi.extension;

import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.inject.Inject;
import org.jspecify.annotations.Nullable;

/**
 * Finds the bean manager of Muster's bean archive. Payara 6 passes extensions a different one, which sees synthetic
 * beans only.
 */
final class ArchiveLookup {
    @Inject
    @Nullable
    BeanManager injected;

    /** Returns the manager that the container injects into Muster's classes. Call it after bean discovery. */
    static BeanManager manager(BeanManager extensions) {
        ArchiveLookup holder = new ArchiveLookup();
        extensions
                .getInjectionTargetFactory(extensions.createAnnotatedType(ArchiveLookup.class))
                .createInjectionTarget(null)
                .inject(holder, extensions.createCreationalContext(null));
        return holder.injected == null ? extensions : holder.injected;
    }
}

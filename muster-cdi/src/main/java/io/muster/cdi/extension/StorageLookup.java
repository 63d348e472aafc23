package io.muster.cdi.extension;

import io.muster.cdi.extension.model.Problems;
import io.muster.codes.ConfigCodes;
import io.muster.spi.Storage;
import jakarta.enterprise.inject.AmbiguousResolutionException;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanManager;
import java.util.Set;
import java.util.stream.Collectors;

/** Resolves the application's optional {@link Storage} bean by the standard CDI rules. */
final class StorageLookup {
    private StorageLookup() {}

    /** Reports a problem if several storage beans are ambiguous. */
    static void check(BeanManager container, Problems problems) {
        Set<Bean<?>> candidates = container.getBeans(Storage.class);
        try {
            container.resolve(candidates);
        } catch (AmbiguousResolutionException e) {
            String names = candidates.stream()
                    .map(bean -> bean.getBeanClass().getName())
                    .sorted()
                    .collect(Collectors.joining(", "));
            problems.error(
                    ConfigCodes.CUSTOM_STORAGE,
                    Storage.class.getName(),
                    "several beans have this type: " + names + ". A node has one storage: remove the others, or make"
                            + " one an @Alternative with a @Priority");
        }
    }

    /** The one bean, or the standard storage if there is none. */
    static Storage find(BeanManager container) {
        Instance<Storage> custom = container.createInstance().select(Storage.class);
        return custom.isUnsatisfied() ? Storage.STANDARD : custom.get();
    }
}

package io.muster.cdi.extension;

import io.muster.DeploymentRejectedException;
import io.muster.codes.NodeCodes;
import io.muster.spi.PeerAuthenticator;
import io.muster.spi.PeerDiscovery;
import io.muster.spi.PeerExtensions;
import jakarta.annotation.Priority;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanManager;
import java.util.Comparator;
import java.util.List;

/** Finds the application's {@link PeerAuthenticator} and {@link PeerDiscovery} beans, whatever their qualifiers. */
final class PeerBeans {
    private PeerBeans() {}

    static PeerExtensions find(BeanManager container) {
        // Use getBeans: iterating an Instance would drop all other authenticators if one is an alternative.
        List<PeerAuthenticator> authenticators =
                container.getBeans(PeerAuthenticator.class, Any.Literal.INSTANCE).stream()
                        .sorted(Comparator.<Bean<?>>comparingInt(PeerBeans::priority)
                                .thenComparing(bean -> bean.getBeanClass().getName()))
                        .map(bean -> (PeerAuthenticator) container.getReference(
                                bean, PeerAuthenticator.class, container.createCreationalContext(bean)))
                        .toList();
        Instance<PeerDiscovery> discovery =
                container.createInstance().select(PeerDiscovery.class, Any.Literal.INSTANCE);
        if (discovery.isAmbiguous()) {
            List<String> names = discovery
                    .handlesStream()
                    .map(handle -> handle.getBean().getBeanClass().getName())
                    .sorted()
                    .toList();
            throw new DeploymentRejectedException(
                    List.of(NodeCodes.DISCOVERY_UNUSABLE + " several beans are a PeerDiscovery: " + names
                            + ". Remove the others, or make one an @Alternative with a @Priority"));
        }
        return new PeerExtensions(authenticators, discovery.isUnsatisfied() ? null : discovery.get());
    }

    private static int priority(Bean<?> bean) {
        Priority priority = bean.getBeanClass().getAnnotation(Priority.class);
        return priority == null ? Integer.MAX_VALUE : priority.value();
    }
}

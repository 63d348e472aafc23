package io.muster.testing.host;

import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.spi.Extension;
import jakarta.enterprise.inject.spi.ProcessObserverMethod;
import jakarta.enterprise.inject.spi.ProcessSyntheticObserverMethod;
import java.security.CodeSource;
import java.util.Optional;

/** Removes the observer methods of the application's beans, so that a start or stop runs none of their work. */
public class ObserverVeto implements Extension {
    /** Creates the extension. */
    public ObserverVeto() {}

    void veto(@Observes ProcessObserverMethod<?, ?> event) throws ClassNotFoundException {
        if (event instanceof ProcessSyntheticObserverMethod) {
            return;
        }
        Class<?> owner = event.getObserverMethod().getBeanClass();
        Class<?> ofMuster =
                Class.forName(Beans.REPLICATED, false, Thread.currentThread().getContextClassLoader());
        if (!Extension.class.isAssignableFrom(owner) && !location(owner).equals(location(ofMuster))) {
            event.veto();
        }
    }

    private static String location(Class<?> type) {
        return Optional.ofNullable(type.getProtectionDomain().getCodeSource())
                .map(CodeSource::getLocation)
                .map(Object::toString)
                .orElse("");
    }
}

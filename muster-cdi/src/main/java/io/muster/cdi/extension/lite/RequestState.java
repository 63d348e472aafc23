package io.muster.cdi.extension.lite;

import io.muster.read.ClientSession;
import jakarta.enterprise.context.RequestScoped;
import java.util.function.Supplier;

/** Holds the session of one request. It is a bean, because a CDI Lite context accepts no other contextual. */
@RequestScoped
public class RequestState implements Supplier<ClientSession> {
    private final ClientSession session = ClientSession.begin();

    /** Called by the container. */
    public RequestState() {}

    @Override
    public ClientSession get() {
        return session;
    }
}

package io.muster.cdi.extension.lite;

import io.muster.cdi.extension.routing.CallerSessions;
import jakarta.enterprise.context.RequestScoped;

/** Holds the state of one request. It is a bean, because a CDI Lite context accepts no other contextual. */
@RequestScoped
public class RequestState extends CallerSessions.Request {
    /** Called by the container. */
    public RequestState() {}
}

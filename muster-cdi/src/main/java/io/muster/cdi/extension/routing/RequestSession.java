package io.muster.cdi.extension.routing;

import io.muster.options.RequestWrites;
import io.muster.read.ClientSession;
import org.jspecify.annotations.Nullable;

/** Gives a transport filter access to the session and the writes of the current request. */
public interface RequestSession {

    /**
     * Resumes a client's session.
     *
     * @param text the {@link ClientSession#text()} that the client sent; empty for a new client
     * @return the session of this request, which stays valid after the request
     * @throws io.muster.read.SessionTokenException if the text is not a session of this cluster
     * @throws IllegalStateException if the text is not empty and no request is active
     */
    ClientSession resume(String text);

    /** Returns the writes of the current request, or null if none is active. */
    @Nullable
    RequestWrites writes();
}

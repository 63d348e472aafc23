package io.muster.cdi.extension.routing;

import io.muster.read.ClientSession;

/** The session of the present request, for whoever carries it in and out. */
public interface RequestSession {

    /**
     * Goes on where the client was.
     *
     * @param text what the client brought, see {@link ClientSession#text()}; empty for a client that begins
     * @return the session of this request, which stays valid after the request
     * @throws io.muster.read.SessionTokenException if it is no session of this cluster
     * @throws IllegalStateException if the client brought something and no request is active
     */
    ClientSession resume(String text);
}

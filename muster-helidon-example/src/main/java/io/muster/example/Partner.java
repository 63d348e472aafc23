package io.muster.example;

import io.muster.MusterException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;
import java.net.ConnectException;

/** A fake payment partner that can be broken and repaired over REST, for all nodes at once. */
@ApplicationScoped
@Path("/partner")
public class Partner {
    private static final String BROKEN = "partner-broken";

    private final KvStore store;

    /** Creates the resource with the replicated bean that holds its state. */
    @Inject
    public Partner(KvStore store) {
        this.store = store;
    }

    /** Makes every charge fail. */
    @POST
    @Path("/break")
    public Response breakDown() {
        store.put(BROKEN, "true");
        return Rest.json(200, "broken", true);
    }

    /** Lets charges succeed again. */
    @POST
    @Path("/repair")
    public Response repair() {
        store.delete(BROKEN);
        return Rest.json(200, "broken", false);
    }

    /** Fails like a client of a real partner while this one is broken. */
    void connect() {
        if (broken()) {
            throw new IllegalStateException(
                    "the payment partner did not take the charge", new ConnectException("Connection refused"));
        }
    }

    /** A real partner does not depend on this cluster, so the read needs no leader and its failure breaks nothing. */
    private boolean broken() {
        try {
            return Rest.read("local", () -> store.get(BROKEN)).isPresent();
        } catch (MusterException starting) {
            return false;
        }
    }
}

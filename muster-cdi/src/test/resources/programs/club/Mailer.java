package club;

import io.muster.cdi.Job;
import io.muster.service.collection.ReplicatedCollections;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;

/** A job that lists its runs. */
@ApplicationScoped
public class Mailer {
    @Inject
    ReplicatedCollections collections;

    /** The retention is short, so that only the stored position prevents a second run after a replay. */
    @Job(name = "mail", retention = "1s")
    public void send(String name) {
        collections.list("sent", String.class).add(name);
    }
}

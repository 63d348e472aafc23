package till;

import io.muster.service.lock.Held;
import io.muster.service.lock.Locks;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.time.Duration;
import java.util.concurrent.TimeoutException;

@Path("/door")
@ApplicationScoped
public class DoorResource {
    @Inject
    Locks locks;

    @POST
    public String open() throws InterruptedException, TimeoutException {
        try (Held held = locks.lock("door").acquire(Duration.ofSeconds(5))) {
            return "" + held.token();
        }
    }
}

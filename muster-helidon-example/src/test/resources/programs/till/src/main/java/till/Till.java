package till;

import io.muster.cdi.Replicated;
import jakarta.enterprise.context.ApplicationScoped;

@ApplicationScoped
public class Till {
    private int payments;

    @Replicated
    public int pay() {
        return ++payments;
    }
}

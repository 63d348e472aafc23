package names;

import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Replicated;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/** Counts names. Two of its writes have a bug that only some requests meet. */
@ApplicationScoped
public class Names {
    private final Map<String, Long> counts = new HashMap<>();
    private long total;

    /** The pattern overflows the stack on a long name, after the total has changed. */
    @Replicated
    public long add(String name) {
        total++;
        if (!name.matches("([a-z]|-| )+")) {
            total--;
            throw new IllegalArgumentException("use letters");
        }
        return counts.merge(name, 1L, Long::sum);
    }

    /** Never returns if the step is 0. */
    @Replicated
    @DeterminismReviewed("the pause only leaves the processors to the other nodes")
    public void roundUp(long goal, long step) {
        while (total < goal) {
            total += step;
            LockSupport.parkNanos(1_000_000);
        }
    }

    public String totals() {
        return total + " " + counts.values().stream().mapToLong(Long::longValue).sum();
    }
}

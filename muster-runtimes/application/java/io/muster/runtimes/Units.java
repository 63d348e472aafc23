package io.muster.runtimes;

import jakarta.enterprise.context.ApplicationScoped;

/** An ordinary bean that a replicated bean injects. */
@ApplicationScoped
public class Units {
    public int perBox() {
        return 12;
    }
}

package io.muster.runtimes;

import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import jakarta.annotation.PostConstruct;
import java.util.concurrent.atomic.AtomicInteger;

/** A replicated bean in a second group, which has a readiness check of its own. */
@Replicated(group = "audit")
public class Audit {
    static final AtomicInteger CONSTRUCTED = new AtomicInteger();

    private int notes;

    @PostConstruct
    void constructed() {
        CONSTRUCTED.incrementAndGet();
    }

    @Write
    public int note() {
        return ++notes;
    }
}

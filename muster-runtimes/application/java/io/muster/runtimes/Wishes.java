package io.muster.runtimes;

import io.muster.cdi.Replicated;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.ArrayList;
import java.util.List;

/** An ordinary service that an annotation on one method makes a replicated bean. */
@ApplicationScoped
public class Wishes {
    private final List<String> skus = new ArrayList<>();

    @Replicated
    public boolean add(String sku) {
        return skus.add(sku);
    }

    public List<String> all() {
        return skus;
    }

    int count() {
        return skus.size();
    }
}

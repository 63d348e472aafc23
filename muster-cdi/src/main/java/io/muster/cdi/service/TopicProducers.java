package io.muster.cdi.service;

import io.muster.service.topic.Topics;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Produces;

/** Produces the bean that manages topics, and gives access to those whose names are known only at run time. */
@Dependent
public class TopicProducers {
    /** Called by the container. */
    public TopicProducers() {}

    @Produces
    @ApplicationScoped
    static Topics topics(ServiceRuntime runtime) {
        return runtime.services().topics();
    }
}

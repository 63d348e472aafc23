package io.muster.runtimes;

import io.muster.ClusterEvent;
import io.muster.cdi.Job;
import io.muster.service.job.Jobs;
import jakarta.annotation.Resource;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.time.Duration;
import java.util.Objects;

/** Uses resources of the server in beans that one of Muster's threads is the first to create. */
@ApplicationScoped
@Path("/namespace")
public class NamespaceResource {
    @Inject
    Jobs jobs;

    @Inject
    ModuleNames names;

    @Inject
    InObserver observer;

    /** Fails unless a job finds the name of the module, and returns whether a write and an observer have. */
    @GET
    @Produces("text/plain")
    public String check() throws Exception {
        jobs.enqueue(InJob::require, "the name of the module").join(Duration.ofSeconds(50));
        return "write " + names.found() + ", observer " + observer.found();
    }

    /** A bean that only a job uses. */
    @ApplicationScoped
    public static class InJob {
        @Resource(lookup = "java:module/ModuleName")
        String module;

        @Job
        public void require(String what) {
            Objects.requireNonNull(module, what);
        }
    }

    /** A bean that only a write uses. */
    @ApplicationScoped
    public static class InWrite {
        @Resource(lookup = "java:module/ModuleName")
        String module;

        public boolean found() {
            return module != null;
        }
    }

    /** A bean that the first event of the cluster creates. */
    @ApplicationScoped
    public static class InObserver {
        @Resource(lookup = "java:module/ModuleName")
        String module;

        private volatile boolean found;

        void observe(@Observes ClusterEvent event) {
            found = module != null;
        }

        public boolean found() {
            return found;
        }
    }
}

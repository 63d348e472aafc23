package io.muster.cdi.release;

import io.muster.Dropped;
import io.muster.cdi.Activity;
import io.muster.cdi.ClusterScheduled;
import io.muster.cdi.Job;
import io.muster.cdi.Workflow;
import io.muster.service.job.Jobs;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.Workflows;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Builds of a workflow and a job, and beans that record every effect on the outside. */
final class Shipping {
    static final List<String> EFFECTS = new CopyOnWriteArrayList<>();

    private Shipping() {}

    @ApplicationScoped
    public static class Outside {
        @Activity
        public void pack(String order) {
            EFFECTS.add("pack " + order);
        }

        @Activity
        public void insure(String order) {
            EFFECTS.add("insure " + order);
        }

        @ClusterScheduled(every = "1s")
        void tick() {
            EFFECTS.add("tick");
        }

        void started(@Observes @Initialized(ApplicationScoped.class) Object event) {
            EFFECTS.add("started");
        }
    }

    @Workflow(name = "ship", version = 2)
    public static class Ship implements WorkflowCode<String, String> {
        @Inject
        Outside outside;

        @Override
        public String run(String order, WorkflowContext wf) {
            outside.pack(order);
            return wf.receive("address", String.class);
        }
    }

    @Workflow(name = "ship", version = 2)
    public static class Reordered implements WorkflowCode<String, String> {
        @Inject
        Outside outside;

        @Override
        public String run(String order, WorkflowContext wf) {
            outside.insure(order);
            outside.pack(order);
            return wf.receive("address", String.class);
        }
    }

    @Workflow(name = "ship", version = 1)
    public static class Older implements WorkflowCode<String, String> {
        @Override
        public String run(String order, WorkflowContext wf) {
            return order;
        }
    }

    @Workflow(name = "ship", version = 2)
    public static class OtherArgument implements WorkflowCode<String, String> {
        @Inject
        Outside outside;

        @Override
        public String run(String order, WorkflowContext wf) {
            outside.pack(order + "!");
            return wf.receive("address", String.class);
        }
    }

    @ApplicationScoped
    public static class Reminders {
        @Inject
        Jobs jobs;

        @Inject
        Workflows workflows;

        @Job(name = "remind")
        public void remind(String order) {
            EFFECTS.add("remind " + order);
        }

        public void order(String order) {
            workflows.start(Ship.class, order, order);
            jobs.of(Reminders::remind).enqueue(order, order, StartOptions.DEFAULT.withDelay(Duration.ofDays(1)));
        }

        public boolean waits(String order) {
            return workflows.handle(Ship.class, order).history().size() == 2;
        }
    }

    /** Its job takes a type that the stored arguments do not have. */
    @ApplicationScoped
    public static class NumberedReminders {
        @Job(name = "remind")
        public void remind(long order) {
            EFFECTS.add("remind " + order);
        }
    }

    @ApplicationScoped
    public static class Labels {
        public record Label(String order, String note) {}

        @Inject
        Jobs jobs;

        @Job(name = "print")
        public void print(Label label) {
            EFFECTS.add("print " + label);
        }

        public void later(Label label) {
            jobs.of(Labels::print).enqueue(label.order(), label, StartOptions.DEFAULT.withDelay(Duration.ofDays(1)));
        }
    }

    @ApplicationScoped
    public static class ShortLabels {
        public record ShortLabel(String order) {}

        @Job(name = "print")
        public void print(ShortLabel label) {
            EFFECTS.add("print " + label);
        }
    }

    @ApplicationScoped
    public static class TidiedLabels {
        @Dropped("note")
        public record TidiedLabel(String order) {}

        @Job(name = "print")
        public void print(TidiedLabel label) {
            EFFECTS.add("print " + label);
        }
    }
}

package io.muster.cdi.service;

import io.muster.cdi.ClusterEntity;
import io.muster.cdi.Job;
import io.muster.cdi.Replicated;
import io.muster.cdi.Workflow;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.InjectionSite;
import io.muster.cdi.extension.model.Overrides;
import io.muster.cdi.extension.model.WriteAnnotations;
import io.muster.codes.DeploymentErrors;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.internal.builds.StoredName.Kind;
import io.muster.service.job.JobOptions;
import io.muster.service.job.Jobs;
import io.muster.service.job.StoredSchedules;
import io.muster.service.job.internal.JobClient;
import io.muster.service.queue.Queues;
import io.muster.service.work.internal.WorkflowModule;
import io.muster.service.workflow.internal.ActivityType;
import io.muster.service.workflow.internal.WorkflowCatalog;
import jakarta.enterprise.inject.spi.Bean;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds, checks and registers {@link Job} methods. */
final class JobBinding implements ServiceBinding {
    private static final Set<Class<?>> INJECTED = Set.of(Jobs.class, Queues.class, StoredSchedules.class);

    /** A catalog that only validates the jobs at deployment. The code registered in it is never called. */
    private final WorkflowCatalog trial = new WorkflowCatalog();

    private final List<Found> jobs = new ArrayList<>();

    private record Found(
            Class<?> bean,
            Method method,
            JobOptions options,
            @Nullable Duration keyWindow) {
        String name() {
            return JobClient.nameOf(bean, method, options);
        }

        void addTo(WorkflowCatalog catalog) {
            var _ = JobClient.add(catalog, bean, method, options, keyWindow, _ -> null);
        }
    }

    @Override
    public void inspect(InjectionSite site, Inspection inspection) {
        if (INJECTED.contains(site.rawType())) {
            inspection.enable(Service.WORKFLOWS);
        }
    }

    @Override
    public void inspect(Class<?> bean, Inspection inspection) {
        for (Method method : inspection.annotated(bean, Job.class)) {
            inspection.enable(Service.WORKFLOWS);
            String where = bean.getSimpleName() + "." + method.getName();
            String problem = problem(bean, method, ClassMembers.methods(bean));
            if (problem != null) {
                inspection.problems().error(DeploymentErrors.JOB_MISPLACED, where, problem);
            } else {
                add(bean, method, method.getAnnotation(Job.class), inspection);
            }
        }
    }

    private static @Nullable String problem(Class<?> bean, Method method, List<Method> all) {
        if ((method.getModifiers() & (Modifier.PRIVATE | Modifier.PROTECTED | Modifier.STATIC)) != 0) {
            return "is a job that is private, protected or static. Make it a public or package-private instance method";
        }
        if (bean.isAnnotationPresent(Workflow.class) || bean.isAnnotationPresent(ClusterEntity.class)) {
            return "is a job in a workflow or an entity. Move it to another bean";
        }
        if (bean.isAnnotationPresent(Replicated.class) && !WriteAnnotations.isWrite(method)) {
            return "is a job in a replicated bean, but no write. Add @Write to it, or move it elsewhere";
        }
        boolean overloaded = all.stream()
                .anyMatch(other -> other.getName().equals(method.getName())
                        && !Overrides.parameters(bean, other).equals(Overrides.parameters(bean, method)));
        return overloaded
                ? "is an overloaded job, so a method reference does not identify it. Give it a name of its own"
                : null;
    }

    private void add(Class<?> bean, Method method, Job job, Inspection inspection) {
        if (WriteAnnotations.isWrite(method)
                && (job.retries() > 0
                        || job.sql()
                        || !job.timeout().equals("5m")
                        || !job.totalTimeout().isEmpty())) {
            refuse(
                    bean,
                    method,
                    "is a write, which Muster repeats until it is applied once. Remove retries, timeout,"
                            + " totalTimeout and sql",
                    inspection);
            return;
        }
        if (job.sql()) {
            SqlBinding.check(bean, method, DeploymentErrors.ACTIVITY_SQL, inspection);
        }
        try {
            JobOptions options = new JobOptions(
                    job.name(),
                    AttemptOptions.duration("retention", job.retention(), inspection),
                    AttemptOptions.of(method, job, inspection));
            Duration keyWindow = AttemptOptions.keyWindow(job.keyWindow(), inspection);
            new Found(bean, method, options, keyWindow).addTo(trial);
            inspection.names().add(Kind.JOB, bean, method, job.name());
            jobs.add(new Found(bean, method, options.withOnFailure(job.onFailure()), keyWindow));
        } catch (IllegalArgumentException e) {
            refuse(bean, method, String.valueOf(e.getMessage()), inspection);
        }
    }

    private static void refuse(Class<?> bean, Method method, String problem, Inspection inspection) {
        inspection
                .problems()
                .error(DeploymentErrors.JOB_OPTIONS, bean.getSimpleName() + "." + method.getName(), problem);
    }

    /** Puts each job behind the one that its failure enqueues, as a catalog requires, and checks that pair. */
    @Override
    public void finish(Inspection inspection) {
        if (jobs.stream().allMatch(job -> job.options().onFailure().isEmpty())) {
            return;
        }
        Map<String, Found> left = new LinkedHashMap<>();
        jobs.forEach(job -> left.put(job.name(), job));
        jobs.clear();
        WorkflowCatalog ordered = new WorkflowCatalog();
        while (!left.isEmpty()) {
            List<Found> ready = left.values().stream()
                    .filter(job -> !left.containsKey(job.options().onFailure()))
                    .toList();
            if (ready.isEmpty()) {
                Found first = left.values().iterator().next();
                String problem = "the onFailure jobs of " + left.keySet() + " form a cycle, so a failure could enqueue"
                        + " jobs forever. Remove the onFailure of the last job";
                refuse(first.bean(), first.method(), problem, inspection);
                return;
            }
            for (Found job : ready) {
                left.remove(job.name());
                try {
                    job.addTo(ordered);
                    jobs.add(job);
                } catch (IllegalArgumentException e) {
                    refuse(job.bean(), job.method(), String.valueOf(e.getMessage()), inspection);
                }
            }
        }
    }

    @Override
    public Stream<String> workOfMembers() {
        return jobs.stream()
                .map(found -> "job " + found.bean().getSimpleName() + "."
                        + found.method().getName());
    }

    @Override
    public void declare(Services services, BeanAccess beans) {
        if (!services.runs(Service.WORKFLOWS)) {
            return;
        }
        for (Found found : jobs) {
            found.method().setAccessible(true);
            Bean<?> bean = beans.worker(found.bean());
            ActivityType.Body body = arguments -> beans.call(bean, found.method(), arguments);
            services.unwrap(WorkflowModule.class)
                    .jobs()
                    .declare(
                            found.bean(),
                            found.method(),
                            found.options(),
                            found.keyWindow(),
                            WriteAnnotations.isWrite(found.method()) ? new WriteJob(services, body) : body);
        }
    }
}

package io.muster.cdi.service;

import io.muster.MusterConfig;
import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.cdi.ClusterScheduled;
import io.muster.cdi.ClusterSingleton;
import io.muster.cdi.extension.model.InjectionSite;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.model.WriteAnnotations;
import io.muster.codes.DeploymentErrors;
import io.muster.options.OptionScope;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.internal.Names;
import io.muster.service.internal.builds.StoredName.Kind;
import io.muster.service.lock.Locks;
import io.muster.service.schedule.ClusterSchedules;
import io.muster.service.schedule.ClusterSingletons;
import io.muster.service.schedule.Schedule;
import io.muster.service.schedule.ScheduledRun;
import io.muster.service.schedule.SingletonTask;
import io.muster.service.schedule.internal.QuartzWeekdays;
import io.muster.service.schedule.internal.ScheduleService;
import jakarta.enterprise.inject.spi.Bean;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds, checks and registers {@link ClusterSingleton} beans and {@link ClusterScheduled} methods. */
final class TaskBinding implements ServiceBinding {
    private static final Set<Class<?>> INJECTABLE =
            Set.of(Locks.class, ClusterSingletons.class, ClusterSchedules.class);

    /** Matches the cron expressions that restrict only the second and the minute. */
    private static final Pattern HOURLY = Pattern.compile("cron (\\S+( [*?]){4}|\\S+ \\S+( [*?]){4,5}) \\S+");

    private final Map<String, Class<? extends SingletonTask>> singletons = new TreeMap<>();
    private final Map<String, Scheduled> schedules = new TreeMap<>();

    private final Set<String> disabled = new TreeSet<>();

    private record Scheduled(Class<?> bean, Method method, Schedule schedule) {
        String where() {
            return bean.getName() + "." + method.getName();
        }
    }

    @Override
    public void inspect(InjectionSite site, Inspection inspection) {
        if (INJECTABLE.contains(site.rawType())) {
            inspection.enable(Service.LOCKS);
        }
    }

    @Override
    public void inspect(Class<?> bean, Inspection inspection) {
        ClusterSingleton singleton = bean.getAnnotation(ClusterSingleton.class);
        if (singleton != null) {
            inspection.names().add(Kind.SINGLETON, bean, singleton.name());
            inspection.enable(Service.LOCKS);
            singleton(
                    bean, singleton.name().isEmpty() ? bean.getSimpleName() : singleton.name(), inspection.problems());
        }
        for (Method method : inspection.annotated(bean, ClusterScheduled.class)) {
            inspection.enable(Service.LOCKS);
            scheduled(bean, method, method.getAnnotation(ClusterScheduled.class), inspection);
        }
    }

    private void singleton(Class<?> bean, String name, Problems problems) {
        if (!SingletonTask.class.isAssignableFrom(bean)) {
            problems.error(
                    DeploymentErrors.NOT_A_SINGLETON_TASK,
                    bean.getSimpleName(),
                    "has @ClusterSingleton but nothing to run. Implement " + SingletonTask.class.getName());
        } else if (validName("singleton", name, bean.getSimpleName(), problems)) {
            Class<?> other = singletons.putIfAbsent(name, bean.asSubclass(SingletonTask.class));
            if (other != null) {
                duplicate(bean.getName(), name, other.getName(), problems);
            }
        }
    }

    private void scheduled(Class<?> bean, Method method, ClusterScheduled annotation, Inspection inspection) {
        String where = bean.getSimpleName() + "." + method.getName();
        String name = annotation.name().isEmpty() ? where : annotation.name();
        Problems problems = inspection.problems();
        Class<?>[] parameters = method.getParameterTypes();
        if (Modifier.isStatic(method.getModifiers())
                || parameters.length > 1
                || (parameters.length == 1 && parameters[0] != ScheduledRun.class)
                || DiscardedResults.isRefused(method.getReturnType())) {
            problems.error(
                    DeploymentErrors.SCHEDULED_SIGNATURE,
                    where,
                    "cannot be scheduled. Make it an instance method that returns when its work is done or"
                            + " returns a Uni, with no"
                            + " parameter or one ScheduledRun");
        }
        try {
            Schedule schedule = schedule(annotation, inspection);
            inspection.names().add(Kind.SCHEDULE, bean, method, annotation.name());
            if (schedule != null) {
                QuartzWeekdays.check(schedule);
                checkZone(method, schedule, where, problems);
            }
            if (schedule == null) {
                inspection.names().markUnscheduled(name);
                disabled.add(name);
            }
            if (validName("schedule", name, where, problems) && schedule != null) {
                Scheduled found = new Scheduled(bean, method, schedule);
                Scheduled other = schedules.putIfAbsent(name, found);
                if (other != null) {
                    duplicate(found.where(), name, other.where(), problems);
                }
            }
        } catch (IllegalArgumentException e) {
            problems.error(DeploymentErrors.SCHEDULE_TIMES, where, String.valueOf(e.getMessage()));
        }
    }

    /** Refuses the default zone where a crontab on this machine would run the same expression at other times. */
    private static void checkZone(Method method, Schedule schedule, String where, Problems problems) {
        ZoneId local = ZoneId.systemDefault();
        if (!local.normalized().equals(ZoneOffset.UTC)
                && schedule.toString().startsWith("cron ")
                && !HOURLY.matcher(schedule.toString()).matches()
                && ClassFile.find(method.getDeclaringClass()).stream()
                        .noneMatch(file -> file.explicitElements(Classes.signature(method), ClusterScheduled.class)
                                .contains("zone"))) {
            problems.report(
                    Severity.HAZARD,
                    DeploymentErrors.SCHEDULE_WITHOUT_ZONE,
                    where,
                    "names an hour or a day, but no zone. Add zone = \"" + local + "\" for the local time of this"
                            + " machine, or zone = \"UTC\" to keep the times of a schedule that runs already");
        }
    }

    /** Returns the schedule that an annotation declares, or null if it is switched off. */
    private static @Nullable Schedule schedule(ClusterScheduled annotation, Inspection inspection) {
        String cron = inspection.expand(annotation.cron());
        String every = inspection.expand(annotation.every());
        if (cron.isEmpty() == every.isEmpty()) {
            throw new IllegalArgumentException("has " + (cron.isEmpty() ? "no times" : "two kinds of times")
                    + ". Set exactly one of cron and every, such as every = \"5m\"");
        }
        // "false" also disables a schedule, because YAML converts off to false.
        if (Set.of("off", "false", "disabled", "-").contains((cron + every).toLowerCase(Locale.ROOT))) {
            return null;
        }
        ZoneId zone = zone(inspection.expand(annotation.zone()));
        Schedule times = cron.isEmpty() ? Schedule.every(duration("every", every)) : Schedule.cron(cron, zone);
        return times.withMisfire(annotation.misfire())
                .withSkipIfOlderThan(duration("skipIfOlderThan", inspection.expand(annotation.skipIfOlderThan())))
                .withNextRun(annotation.nextRun())
                .withRunAtOnce(annotation.runAtOnce())
                .withRerun(annotation.rerun());
    }

    private static Duration duration(String attribute, String text) {
        try {
            return MusterConfig.duration(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(attribute + ": " + e.getMessage(), e);
        }
    }

    private static ZoneId zone(String text) {
        try {
            return ZoneId.of(ZoneId.getAvailableZoneIds().stream()
                    .filter(text::equalsIgnoreCase)
                    .findFirst()
                    .orElse(text));
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(
                    "'" + Names.shown(text, 60) + "' is not a time zone. Use an id such as Europe/Oslo, UTC or +02:00",
                    e);
        }
    }

    private static boolean validName(String what, String name, String where, Problems problems) {
        try {
            Names.check(what, name);
            return true;
        } catch (IllegalArgumentException e) {
            problems.error(DeploymentErrors.TASK_NAME, where, String.valueOf(e.getMessage()));
            return false;
        }
    }

    private static void duplicate(String where, String name, String other, Problems problems) {
        problems.error(
                DeploymentErrors.TASK_NAME,
                where,
                "has the name '" + name + "' of " + other + ". Set another name in the annotation");
    }

    @Override
    public Stream<String> workOfMembers() {
        return Stream.concat(
                singletons.keySet().stream().map(name -> "singleton " + name),
                schedules.keySet().stream().map(name -> "schedule " + name));
    }

    @Override
    public void start(Services services, BeanAccess beans) {
        singletons.forEach((name, type) -> {
            Bean<? extends SingletonTask> bean = beans.worker(type);
            services.singletons()
                    .register(
                            name,
                            context -> beans.use(bean, task -> {
                                task.run(context);
                                return true;
                            }));
        });
        disabled.forEach(name -> ((ScheduleService) services.schedules()).registerOff(name));
        schedules.forEach((name, scheduled) -> {
            Bean<?> bean = beans.worker(scheduled.bean());
            scheduled.method().setAccessible(true);
            services.schedules().register(name, scheduled.schedule(), run -> run(beans, bean, scheduled.method(), run));
        });
    }

    /** Calls a scheduled method. A write gets an idempotency key that all attempts of the run share. */
    private static void run(BeanAccess beans, Bean<?> bean, Method method, ScheduledRun run) throws Exception {
        Object[] arguments = method.getParameterCount() == 0 ? new Object[0] : new Object[] {run};
        if (!WriteAnnotations.isWrite(method)) {
            beans.run(bean, method, arguments);
            return;
        }
        String key = (run.triggered() ? "muster-trigger:" : "muster-schedule:")
                + UUID.nameUUIDFromBytes(run.name().getBytes(StandardCharsets.UTF_8)) + ":" + run.scheduledTime();
        // An interceptor of the method may write too, so the key must not cover it.
        var options = new OptionScope.Options(key, null, null, null, null, false, OptionScope.Coverage.FIRST_CALL);
        OptionScope.call(OptionScope.of(options), () -> {
            beans.run(bean, method, arguments);
            return true;
        });
    }
}

package io.muster.cdi.service;

import io.muster.MusterConfig;
import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.cdi.Activity;
import io.muster.cdi.Job;
import io.muster.service.internal.Names;
import io.muster.service.queue.internal.QueueConfig;
import io.muster.service.workflow.ActivityOptions;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the retry and timeout options of an activity or a job from its annotation. An invalid value causes an {@link
 * IllegalArgumentException}.
 */
final class AttemptOptions {
    private AttemptOptions() {}

    static ActivityOptions of(Method method, Activity declared, Inspection inspection) {
        return new ActivityOptions(
                declared.retries(),
                declared.backoff(),
                duration("delay", declared.delay(), inspection),
                timeout(method, Activity.class, declared.timeout(), inspection),
                declared.sql(),
                limits(
                        declared.maxDelay(),
                        declared.jitter(),
                        declared.noRetryOn(),
                        declared.totalTimeout(),
                        inspection),
                queue(declared.queue(), inspection),
                declared.pure());
    }

    static ActivityOptions of(Method method, Job declared, Inspection inspection) {
        return new ActivityOptions(
                declared.retries(),
                declared.backoff(),
                duration("delay", declared.delay(), inspection),
                timeout(method, Job.class, declared.timeout(), inspection),
                declared.sql(),
                limits(
                        declared.maxDelay(),
                        declared.jitter(),
                        declared.noRetryOn(),
                        declared.totalTimeout(),
                        inspection),
                queue(declared.queue(), inspection));
    }

    /** Returns the instance in {@link ActivityOptions#DEFAULT} if the annotation leaves out the timeout. */
    private static Duration timeout(Method method, Class<?> annotation, String text, Inspection inspection) {
        Duration timeout = duration("timeout", text, inspection);
        boolean declared = !timeout.equals(ActivityOptions.DEFAULT.timeout())
                || ClassFile.find(method.getDeclaringClass())
                        .filter(file -> file.explicitElements(Classes.signature(method), annotation)
                                .contains("timeout"))
                        .isPresent();
        return declared ? timeout : ActivityOptions.DEFAULT.timeout();
    }

    private static ActivityOptions.Limits limits(
            String maxDelay,
            double jitter,
            Class<? extends Throwable>[] noRetryOn,
            String totalTimeout,
            Inspection inspection) {
        return new ActivityOptions.Limits(
                duration("maxDelay", maxDelay, inspection),
                jitter,
                List.of(noRetryOn),
                totalTimeout.isEmpty() ? Duration.ZERO : duration("totalTimeout", totalTimeout, inspection));
    }

    static Duration duration(String attribute, String text, Inspection inspection) {
        try {
            return MusterConfig.duration(inspection.expand(text));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(attribute + ": " + e.getMessage(), e);
        }
    }

    /** Parses the attribute {@code keyWindow}. Returns null if it is empty, in which case the retention applies. */
    static @Nullable Duration keyWindow(String text, Inspection inspection) {
        return inspection.expand(text).isEmpty() ? null : duration("keyWindow", text, inspection);
    }

    /**
     * Returns the name of a configured queue, or the empty string. An unknown name is rejected, so that a misspelling
     * cannot bypass the queue's limits.
     */
    static String queue(String text, Inspection inspection) {
        String name = inspection.expand(text);
        if (!name.isEmpty() && !QueueConfig.declares(inspection.config(), Names.checkQueue(name))) {
            throw new IllegalArgumentException("names the queue '" + name
                    + "', which is not configured. Set muster.queue." + name + ".concurrency, .rate or .capacity");
        }
        return name;
    }
}

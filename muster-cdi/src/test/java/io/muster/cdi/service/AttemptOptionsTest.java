package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.muster.cdi.Activity;
import io.muster.cdi.Job;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Backoff;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Tags;
import org.junit.jupiter.api.Test;

class AttemptOptionsTest {
    interface Work {
        @Tags({@Tag("a"), @Tag("b")})
        @Job(
                backoff = Backoff.EXPONENTIAL,
                noRetryOn = {Error.class, Exception.class},
                jitter = 0.5,
                timeout = "5m")
        @Activity(delay = "5m")
        void run();
    }

    @Test
    void onlyAnOmittedTimeoutIsTheDefaultInstance() throws Exception {
        Method method = Work.class.getMethod("run");
        Inspection inspection = new Inspection(null, key -> Optional.empty(), null);
        Duration unset = ActivityOptions.DEFAULT.timeout();
        Duration declared = AttemptOptions.of(method, method.getAnnotation(Job.class), inspection)
                .timeout();
        assertEquals(unset, declared);
        assertNotSame(unset, declared);
        assertSame(
                unset,
                AttemptOptions.of(method, method.getAnnotation(Activity.class), inspection)
                        .timeout());
    }
}

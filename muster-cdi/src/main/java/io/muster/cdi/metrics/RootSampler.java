package io.muster.cdi.metrics;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.context.Context;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Asks the sampler of the OpenTelemetry SDK whether it would sample a new trace with a given id. The API cannot do
 * that, and Muster does not depend on the SDK, so this class uses reflection. Thread-safe.
 */
final class RootSampler {
    private static final String SAMPLER = "io.opentelemetry.sdk.trace.samplers.Sampler";

    private final @Nullable Sampler sampler;

    private record Sampler(Object instance, Method shouldSample, Method decision) {}

    RootSampler(OpenTelemetry library) {
        this.sampler = find(library);
    }

    private static @Nullable Sampler find(OpenTelemetry library) {
        try {
            Object provider = library.getTracerProvider();
            if (provider.getClass().getSimpleName().equals("ObfuscatedTracerProvider")) {
                Method unwrap = provider.getClass().getMethod("unobfuscate");
                unwrap.setAccessible(true);
                provider = unwrap.invoke(provider);
            }
            Object instance = provider.getClass().getMethod("getSampler").invoke(provider);
            Method shouldSample = Class.forName(
                            SAMPLER, false, provider.getClass().getClassLoader())
                    .getMethod(
                            "shouldSample",
                            Context.class,
                            String.class,
                            String.class,
                            SpanKind.class,
                            Attributes.class,
                            List.class);
            return new Sampler(
                    instance, shouldSample, shouldSample.getReturnType().getMethod("getDecision"));
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            System.getLogger(RootSampler.class.getName())
                    .log(Level.DEBUG, "the sampler of OpenTelemetry is unknown", e);
            return null;
        }
    }

    /** Returns the sampler's decision, or true if the implementation of OpenTelemetry does not show its sampler. */
    boolean samples(String traceId, String spanName) {
        if (sampler == null) {
            return true;
        }
        try {
            Object result = sampler.shouldSample.invoke(
                    sampler.instance,
                    Context.root(),
                    traceId,
                    spanName,
                    SpanKind.INTERNAL,
                    Attributes.empty(),
                    List.of());
            return String.valueOf(sampler.decision.invoke(result)).equals("RECORD_AND_SAMPLE");
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the sampler has failed", e);
        }
    }
}

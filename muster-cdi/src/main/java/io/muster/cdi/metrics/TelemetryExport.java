package io.muster.cdi.metrics;

import io.muster.spi.Telemetry;
import io.muster.spi.Tracer;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.function.ObjLongConsumer;

/** Lets several bindings receive the node's latencies, for which {@link Telemetry} has one receiver. */
@ApplicationScoped
public class TelemetryExport {
    private Tracer spans = Tracer.NONE;
    private ObjLongConsumer<String> latencies = (name, micros) -> {};

    /** Called by the container. */
    public TelemetryExport() {}

    /** Adds a receiver of latencies. Its tracer gets the spans, unless it is {@link Tracer#NONE}. */
    synchronized void add(Telemetry telemetry, Tracer tracer, ObjLongConsumer<String> receiver) {
        ObjLongConsumer<String> others = latencies;
        spans = tracer.equals(Tracer.NONE) ? spans : tracer;
        latencies = (name, micros) -> {
            others.accept(name, micros);
            receiver.accept(name, micros);
        };
        telemetry.export(spans, latencies);
    }
}

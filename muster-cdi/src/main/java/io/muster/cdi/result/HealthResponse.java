package io.muster.cdi.result;

import io.muster.codec.ResultForm;
import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.health.HealthCheckResponse;

/** The content of the response of a MicroProfile health check. */
record HealthResponse(String name, HealthCheckResponse.Status status, Optional<Map<String, Object>> data) {
    static ResultForm form() {
        return new ResultForm(
                HealthResponse.class,
                false,
                result -> of((HealthCheckResponse) result),
                content -> ((HealthResponse) content).build());
    }

    static Object notChecked(String name, String reason) {
        return new HealthResponse(name, HealthCheckResponse.Status.UP, Optional.of(Map.of("notChecked", reason)))
                .build();
    }

    private static HealthResponse of(HealthCheckResponse response) {
        return new HealthResponse(response.getName(), response.getStatus(), response.getData());
    }

    private HealthCheckResponse build() {
        return new HealthCheckResponse(name, status, data);
    }
}

package io.muster.cdi.health;

import io.muster.codes.NodeCodes;
import io.muster.status.Redaction;
import io.muster.status.StatusReport;
import java.util.Map;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.jspecify.annotations.Nullable;

/** Turns a {@link StatusReport} into the response of a health check. */
final class StatusData {
    private StatusData() {}

    static void add(HealthCheckResponseBuilder response, Map<String, @Nullable Object> data) {
        data.forEach((key, value) -> {
            switch (value) {
                case null -> {}
                case Boolean flag -> response.withData(key, flag);
                case Number number -> response.withData(key, number.longValue());
                default -> response.withData(key, value.toString());
            }
        });
    }

    /** Completes a response, which is down if there is a reason. */
    static HealthCheckResponse answer(HealthCheckResponseBuilder response, @Nullable String reason) {
        if (reason != null) {
            String code = reason.startsWith("MUSTER-") ? reason.split(" ", 2)[0] : NodeCodes.NOT_READY;
            response.withData("reason", Redaction.forAnyone(reason)).withData("code", code);
        }
        return response.status(reason == null).build();
    }
}

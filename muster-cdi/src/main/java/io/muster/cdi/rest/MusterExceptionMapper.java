package io.muster.cdi.rest;

import io.muster.MusterException;
import jakarta.enterprise.context.Dependent;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.ext.ExceptionMapper;
import jakarta.ws.rs.ext.Provider;

/**
 * Maps a {@link MusterException} to an HTTP response: 503 with {@code Retry-After} if a retry can succeed, 504 if the
 * outcome is unknown, and 400, 404, 409, 413 or 500 otherwise. Application exceptions are left to the application's
 * mappers. A message that may quote the application is logged instead of being sent.
 *
 * <p>Runtimes that scan for providers find this class. An application that lists its classes must include it.
 */
@Provider
@Dependent // made at the start: the first failure may come when the container stops
public class MusterExceptionMapper implements ExceptionMapper<MusterException> {
    /** Creates the mapper; called by the container. */
    public MusterExceptionMapper() {}

    @Override
    public Response toResponse(MusterException failure) {
        ErrorAnswer answer = ErrorAnswer.of(failure);
        HiddenFailures.log(failure);
        Response.ResponseBuilder response = Response.status(answer.status())
                .type(MediaType.APPLICATION_JSON_TYPE)
                .entity(answer.body());
        answer.headers().forEach(response::header);
        return response.build();
    }
}

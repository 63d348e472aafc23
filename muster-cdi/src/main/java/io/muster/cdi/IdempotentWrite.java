package io.muster.cdi;

import jakarta.interceptor.InterceptorBinding;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Applies the write of a REST request once, however often a client repeats it with the same {@code Idempotency-Key}
 * header. A repetition runs the method again, and its write returns the first result. Other arguments are a conflict.
 *
 * <p>The request is a block of {@link CallOptions}, so it may make one write, of a bean or of a service. That also
 * holds for a request without the header, which has no key and is applied each time.
 *
 * <p>Each user has separate keys. The user is the principal of the request's {@code SecurityContext}, which a filter
 * can replace. Without a principal, the header must be a UUID. A malformed header is answered with status 400.
 *
 * <p>Annotate a resource method of a CDI bean, or its class. On a class, the annotation has no effect on methods that
 * do not write. A method that is itself annotated must write.
 */
@Documented
@Inherited
@InterceptorBinding
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface IdempotentWrite {}

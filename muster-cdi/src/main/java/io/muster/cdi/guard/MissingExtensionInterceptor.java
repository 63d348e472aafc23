package io.muster.cdi.guard;

import io.muster.codes.DeploymentErrors;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.Dependent;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;

/**
 * Rejects every call of a replicated bean. The extension vetoes this interceptor, so it runs only where the extension
 * is missing and the bean would otherwise be a plain local bean.
 */
@RequiresExtension
@Interceptor
@Dependent
@Priority(Interceptor.Priority.PLATFORM_BEFORE)
public class MissingExtensionInterceptor {
    /** Called by the container. */
    public MissingExtensionInterceptor() {}

    @AroundInvoke
    Object reject(InvocationContext call) {
        throw new IllegalStateException(DeploymentErrors.EXTENSION_MISSING + " "
                + call.getMethod().getDeclaringClass().getSimpleName() + "."
                + call.getMethod().getName()
                + " belongs to a @Replicated bean, but Muster's CDI extension is not running, so nothing would be"
                + " replicated. In a shaded jar, merge the files"
                + " META-INF/services/jakarta.enterprise.inject.spi.Extension");
    }
}

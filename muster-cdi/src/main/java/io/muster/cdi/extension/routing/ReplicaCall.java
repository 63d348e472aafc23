package io.muster.cdi.extension.routing;

import io.muster.cdi.extension.model.ClassMembers;
import jakarta.interceptor.InvocationContext;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A call of a facade that the container created as a subclass, redirected to the replica instance. */
record ReplicaCall(InvocationContext call, Object replica) implements InvocationContext {
    @Override
    public Object getTarget() {
        return replica;
    }

    @Override
    public @Nullable Object proceed() throws Exception {
        Method method = call.getMethod();
        method.setAccessible(true);
        return ClassMembers.invoke(method, replica, call.getParameters());
    }

    @Override
    public Object getTimer() {
        return call.getTimer();
    }

    @Override
    public Method getMethod() {
        return call.getMethod();
    }

    @Override
    public Constructor<?> getConstructor() {
        return call.getConstructor();
    }

    @Override
    public Object[] getParameters() {
        return call.getParameters();
    }

    @Override
    public void setParameters(Object[] parameters) {
        call.setParameters(parameters);
    }

    @Override
    public Map<String, Object> getContextData() {
        return call.getContextData();
    }
}

package io.muster.service.job.internal;

import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import java.io.Serializable;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Method;
import java.util.stream.Stream;

/**
 * The method that a serializable method reference names.
 *
 * @param receiver the binary name of the class before the {@code ::}
 * @param name the name of the method
 * @param parameters the number of its parameters
 */
record MethodReference(String receiver, String name, int parameters) {
    /** Reads a reference, or throws {@link ServiceException} with the remedy. */
    static MethodReference of(Serializable reference, int parameters) {
        SerializedLambda lambda;
        try {
            Method replace = reference.getClass().getDeclaredMethod("writeReplace");
            replace.setAccessible(true);
            lambda = (SerializedLambda) replace.invoke(reference);
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw refused("the job was given as " + reference.getClass().getName() + ", which cannot be read (" + e
                    + "): write Class::method, in a package that is open to Muster");
        }
        if (lambda.getCapturedArgCount() > 0 || lambda.getImplMethodName().startsWith("lambda$")) {
            throw refused("the job was given as a lambda or as a method of an instance, in "
                    + lambda.getCapturingClass().replace('/', '.')
                    + ": write Class::method, for a method that is neither private nor protected");
        }
        String signature = lambda.getInstantiatedMethodType();
        String receiver = signature.startsWith("(L") ? signature.substring(2, signature.indexOf(';')) : signature;
        return new MethodReference(receiver.replace('/', '.'), lambda.getImplMethodName(), parameters);
    }

    static ServiceException refused(String text) {
        return new ServiceException(ServiceCodes.NO_SUCH_JOB, ServiceException.Reason.MISUSE, text);
    }

    /** Returns whether a class is the receiver or one of its subtypes. */
    boolean accepts(Class<?> type) {
        return type.getName().equals(receiver)
                || Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                        .anyMatch(this::accepts);
    }

    @Override
    public String toString() {
        return receiver + "::" + name;
    }
}

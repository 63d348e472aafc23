package io.muster.cdi.service.addon;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.MethodBody;
import io.muster.cdi.extension.validation.flow.CallTable;
import java.lang.classfile.Opcode;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;

/** Recognizes the uses of other threads that the name of a call does not show. {@link CallTable} lists the rest. */
final class ThreadStarts {
    private ThreadStarts() {}

    /** Returns whether code passes the constant {@code true} as the {@code parallel} flag of {@code StreamSupport}. */
    static boolean createsParallelStream(MethodBody body) {
        List<MethodBody.Instruction> code = body.instructions();
        for (int i = 1; i < code.size(); i++) {
            ClassFile.Use use = code.get(i).use();
            if (use != null
                    && use.owner().equals("java/util/stream/StreamSupport")
                    && code.get(i - 1).opcode() == Opcode.ICONST_1) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the container runs a method on another thread, as EJB, Concurrency and Fault Tolerance can. */
    static boolean isAsynchronous(Class<?> bean, Method method) {
        return !Modifier.isStatic(method.getModifiers())
                && Stream.of(method, method.getDeclaringClass(), bean)
                        .flatMap(element -> Stream.of(element.getAnnotations()))
                        .map(annotation -> annotation.annotationType().getSimpleName())
                        .anyMatch(name -> name.equals("Asynchronous") || name.equals("AsynchronousNonBlocking"));
    }
}

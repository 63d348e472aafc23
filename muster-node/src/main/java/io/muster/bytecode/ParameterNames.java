package io.muster.bytecode;

import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the names of parameters. Most builds omit {@code -parameters}, but keep the table of local variables. */
public final class ParameterNames {
    private static final int HANDLER_BYTES = 8;
    private static final int VARIABLE_BYTES = 10;

    private ParameterNames() {}

    /** Returns the names of an instance method's parameters. One that the class file lacks is {@code arg0} or such. */
    public static List<String> of(Method method) {
        String descriptor = MethodType.methodType(method.getReturnType(), method.getParameterTypes())
                .toMethodDescriptorString();
        Map<Integer, String> variables = ClassFile.find(method.getDeclaringClass())
                .map(file -> variables(file, file.code(method.getName() + descriptor)))
                .orElse(Map.of());
        List<String> names = new ArrayList<>();
        int slot = 1;
        for (Parameter parameter : method.getParameters()) {
            names.add(variables.getOrDefault(slot, parameter.getName()));
            slot += ClassFile.Descriptor.slots(parameter.getType().descriptorString());
        }
        return names;
    }

    /** Returns the variables that are in scope at the first instruction, by slot (JVMS 4.7.13). */
    private static Map<Integer, String> variables(ClassFile file, ClassFile.@Nullable Code code) {
        Map<Integer, String> names = new HashMap<>();
        if (code == null) {
            return names;
        }
        ByteBuffer in = file.declaration()
                .position(code.end() + 2 + HANDLER_BYTES * code.handlers().size());
        for (int left = in.getChar(); left > 0; left--) {
            boolean wanted = file.utf8(in.getChar()).equals("LocalVariableTable");
            int end = in.getInt() + in.position();
            for (int at = in.position() + 2; wanted && at < end; at += VARIABLE_BYTES) {
                if (in.getChar(at) == 0) {
                    names.put((int) in.getChar(at + 8), file.utf8(in.getChar(at + 4)));
                }
            }
            in.position(end);
        }
        return names;
    }
}

package io.muster.bytecode;

import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Finds the names of parameters. Most builds omit {@code -parameters}, but keep the table of local variables. */
public final class ParameterNames {
    private ParameterNames() {}

    /** Returns the names of an instance method's parameters. One that the class file lacks is {@code arg0} or such. */
    public static List<String> of(Method method) {
        Map<Integer, String> variables = ClassFile.find(method.getDeclaringClass())
                .map(file -> file.initialVariables(Classes.signature(method)))
                .orElse(Map.of());
        List<String> names = new ArrayList<>();
        int slot = 1;
        for (Parameter parameter : method.getParameters()) {
            names.add(variables.getOrDefault(slot, parameter.getName()));
            slot += ClassFile.Descriptor.slots(parameter.getType().descriptorString());
        }
        return names;
    }
}

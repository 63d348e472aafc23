package io.muster.temporal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.temporal.spi.TemporalConnection;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks this module's lines of the released API, which {@code ApiCompatibilityTest} cannot see. */
class TemporalApiTest {
    @Test
    void theConnectionKeepsItsMethodsAndRequiresNoNewOne() throws IOException {
        Class<?> type = TemporalConnection.class;
        List<String> released = Files.readAllLines(Path.of("../config/api/released.txt")).stream()
                .filter(line -> line.startsWith("io.muster.temporal."))
                .toList();
        Set<String> current = new TreeSet<>();
        if (type.isInterface() && !type.isSealed() && Modifier.isPublic(type.getModifiers())) {
            current.addAll(List.of(type.getName() + " is extensible", type.getName() + " is interface"));
        }
        for (Method method : type.getMethods()) {
            String call = method.getName()
                    + list(method.getGenericParameterTypes())
                    + (method.getExceptionTypes().length == 0 ? "" : " throws " + list(method.getExceptionTypes()));
            current.add(
                    type.getName() + " method " + method.getGenericReturnType().getTypeName() + " " + call);
            if (Modifier.isAbstract(method.getModifiers())) {
                current.add(type.getName() + " requires " + call);
            }
        }
        assertFalse(released.isEmpty());
        current.removeIf(line -> line.contains(" method ") && !released.contains(line));
        assertEquals(released, List.copyOf(current));
    }

    private static String list(Type[] types) {
        return Arrays.stream(types).map(Type::getTypeName).collect(Collectors.joining(", ", "(", ")"));
    }
}

package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.muster.apply.handler.ForwardingHandler;
import io.muster.apply.handler.HandlerTraits;
import io.muster.apply.handler.ServiceRules;
import io.muster.apply.handler.WorkSource;
import io.muster.codec.RecentFailures;
import io.muster.inspect.Inspectable;
import io.muster.inspect.Rewindable;
import io.muster.release.ApplicationBuild;
import io.muster.release.ApplicationCode;
import io.muster.spi.CommandHandler;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Finds every wrapper of a command handler in the libraries, and checks that it passes on all that the handler can. */
@Tag("slow")
class HandlerWrappersTest {
    /** What a wrapper answers itself, because only it has the backlog. */
    private static final Set<String> OWN =
            Set.of("BacklogHandler.hasChangeStreams", "BacklogHandler.hasLargeBacklog", "BacklogHandler.fullBacklog");

    private final Set<String> reached = new HashSet<>();
    private final HandlerTraits traits = new HandlerTraits(
            recording(ApplicationCode.class),
            new ApplicationBuild(null, null, null, _ -> {}),
            recording(Inspectable.class),
            recording(Rewindable.class),
            recording(WorkSource.class),
            new RecentFailures(),
            recording(ServiceRules.class));
    private final CommandHandler handler = recording(HandlerTraits.Provider.class);

    @Test
    void noWrapperLosesAnAbility() throws ReflectiveOperationException {
        List<Class<?>> wrappers = wrappers();
        assertTrue(wrappers.size() >= 3, wrappers::toString);
        List<String> lost = new ArrayList<>(lostBy(new ForwardingHandler(handler) {}));
        for (Class<?> type : wrappers) {
            assertTrue(ForwardingHandler.class.isAssignableFrom(type), type + " must extend ForwardingHandler");
            Constructor<?> constructor = type.getDeclaredConstructors()[0];
            // The simulator's wrapper needs a whole node. It has the traits of its base class.
            if (!List.of(constructor.getParameterTypes()).contains(CommandHandler.class)) {
                assertEquals(ForwardingHandler.class, type.getMethod("traits").getDeclaringClass(), type::toString);
                continue;
            }
            constructor.setAccessible(true);
            var wrapper = (CommandHandler) constructor.newInstance(arguments(constructor.getParameterTypes()));
            assertSame(handler, ForwardingHandler.find(wrapper, handler.getClass()));
            lost.addAll(lostBy(wrapper));
        }
        lost.removeAll(OWN);
        assertEquals(List.of(), lost);
    }

    private static List<Class<?>> wrappers() {
        return new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests()).importPackages("io.muster").stream()
                        .filter(type -> type.isAssignableTo(CommandHandler.class)
                                && !type.isEquivalentTo(ForwardingHandler.class))
                        // The catalog hides the traits of its own state machine, because it has no releases.
                        .filter(type -> !type.getName().startsWith("io.muster.node.groups.GroupCatalog$"))
                        .filter(type -> type.getConstructors().stream()
                                .flatMap(constructor -> constructor.getRawParameterTypes().stream())
                                .anyMatch(parameter -> parameter.isAssignableTo(CommandHandler.class)))
                        .<Class<?>>map(JavaClass::reflect)
                        .toList();
    }

    @SuppressWarnings("ReferenceEquality") // a component that is passed on unchanged needs no check
    private List<String> lostBy(CommandHandler wrapper) throws ReflectiveOperationException {
        List<String> lost = new ArrayList<>(notPassedOn(wrapper, CommandHandler.class));
        for (RecordComponent component : HandlerTraits.class.getRecordComponents()) {
            Object passed = component.getAccessor().invoke(HandlerTraits.of(wrapper));
            if (passed != component.getAccessor().invoke(traits)) {
                boolean wrapped = passed != null && component.getType().isInterface();
                lost.addAll(wrapped ? notPassedOn(passed, component.getType()) : List.of(component.getName()));
            }
        }
        return lost.stream()
                .map(name -> wrapper.getClass().getSimpleName() + "." + name)
                .toList();
    }

    /** Calls each method of an interface, and returns those that do not reach the wrapped handler. */
    private List<String> notPassedOn(Object target, Class<?> type) throws IllegalAccessException {
        List<String> lost = new ArrayList<>();
        for (Method method : type.getMethods()) {
            if (Modifier.isStatic(method.getModifiers()) || method.getReturnType() == type) {
                continue;
            }
            reached.clear();
            try {
                method.invoke(target, arguments(method.getParameterTypes()));
            } catch (InvocationTargetException _) {
                // The wrapper's own collaborators are null. Only the call of the handler counts.
            }
            if (!reached.contains(method.getName())) {
                lost.add(method.getName());
            }
        }
        return lost;
    }

    private Object[] arguments(Class<?>[] types) {
        return Stream.of(types).map(this::sample).toArray();
    }

    private Object sample(Class<?> type) {
        if (type.isPrimitive()) {
            return type == void.class ? null : Array.get(Array.newInstance(type, 1), 0);
        } else if (type == CommandHandler.class) {
            return handler;
        } else if (type == HandlerTraits.class) {
            return traits;
        } else if (type == InputStream.class) {
            return new ByteArrayInputStream(new byte[Long.BYTES]);
        } else if (type == OutputStream.class) {
            return OutputStream.nullOutputStream();
        } else if (type == List.class) {
            return List.of();
        }
        return type == byte[].class ? new byte[1] : type.isInterface() ? recording(type) : null;
    }

    private <T> T recording(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {type}, (_, method, _) -> {
            reached.add(method.getName());
            return sample(method.getReturnType());
        }));
    }
}

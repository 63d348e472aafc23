package io.muster.testing.host;

import io.muster.bytecode.Classes;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.literal.InjectLiteral;
import jakarta.enterprise.inject.spi.AnnotatedField;
import jakarta.enterprise.inject.spi.Extension;
import jakarta.enterprise.inject.spi.ProcessAnnotatedType;
import jakarta.enterprise.inject.spi.WithAnnotations;
import jakarta.inject.Inject;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Injects a {@code @ConfigProperty} field without {@code @Inject}, as Quarkus does and Weld does not. */
public final class ImplicitInjection implements Extension {
    /** Helidon leaves such a field unset, which its tests must show. */
    private static final String HELIDON = "io.helidon.microprofile.cdi.HelidonContainer";

    ImplicitInjection() {}

    <T> void inject(@Observes @WithAnnotations(ConfigProperty.class) ProcessAnnotatedType<T> event) {
        if (Classes.load(HELIDON, event.getAnnotatedType().getJavaClass()).isEmpty()) {
            event.configureAnnotatedType()
                    .filterFields(field -> isImplicit(field) && hasValue(field))
                    .forEach(field -> field.add(InjectLiteral.INSTANCE));
        }
    }

    private static boolean isImplicit(AnnotatedField<?> field) {
        return field.isAnnotationPresent(ConfigProperty.class)
                && !field.isAnnotationPresent(Inject.class)
                && (field.getJavaMember().getModifiers() & (Modifier.STATIC | Modifier.FINAL)) == 0;
    }

    /** A missing value is only logged, because the test may never use the field. */
    private static boolean hasValue(AnnotatedField<?> field) {
        Field member = field.getJavaMember();
        ConfigProperty property = field.getAnnotation(ConfigProperty.class);
        String place = member.getDeclaringClass().getCanonicalName() + "." + member.getName();
        String name = property.name().isEmpty() ? place : property.name();
        boolean found = !property.defaultValue().equals(ConfigProperty.UNCONFIGURED_VALUE)
                || member.getType().getName().startsWith("java.util.Optional")
                || ConfigProvider.getConfig().getConfigValue(name).getValue() != null;
        if (!found) {
            System.getLogger("io.muster.testing")
                    .log(
                            System.Logger.Level.WARNING,
                            place + " is not injected, because the test has no property " + name
                                    + ". Set it in the config of @MusterTest");
        }
        return found;
    }
}

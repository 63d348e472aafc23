package io.muster.cdi.service;

import io.muster.bytecode.Classes;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.lang.annotation.Annotation;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.naming.InitialContext;
import javax.naming.NamingException;

/**
 * Where a runtime serves the application's REST resources, as far as its configuration tells. No standard API has that
 * address before the first request.
 *
 * @param root the path of the application, without a final slash
 */
record HttpAddress(int port, String root) {
    /** Returns the address, or empty if the runtime is unknown or selects a port later. */
    static Optional<HttpAddress> of(Function<String, Optional<String>> config, BeanContainer container) {
        String root = String.join(
                "/",
                "",
                config.apply("quarkus.http.root-path").orElseGet(HttpAddress::webModule),
                config.apply("quarkus.rest.path").orElseGet(() -> applicationPath(container)));
        return port(config)
                .filter(port -> port.matches("[1-9]\\d{0,4}"))
                .map(port -> new HttpAddress(
                        Integer.parseInt(port), root.replaceAll("[/*]+", "/").replaceFirst("/$", "")));
    }

    private static Optional<String> port(Function<String, Optional<String>> config) {
        if (Classes.load("io.helidon.microprofile.server.Server", HttpAddress.class)
                .isPresent()) {
            return config.apply("server.port").or(() -> Optional.of("7001"));
        }
        return Stream.of(
                        "quarkus.http.port",
                        "jboss.http.port",
                        "payara.instance.http.port",
                        "default.http.port",
                        "http.port")
                .flatMap(key -> config.apply(key).stream())
                .findFirst()
                .or(() -> config.apply("wlp.server.name").map(_ -> "9080"))
                .or(() -> config.apply("jboss.server.name").map(_ -> "8080"));
    }

    @SuppressWarnings("BanJNDI") // the name is a constant
    private static String webModule() {
        try {
            String name = InitialContext.doLookup("java:module/ModuleName");
            return name == null || name.equals("ROOT") ? "" : name;
        } catch (NamingException | RuntimeException noServer) {
            return "";
        }
    }

    private static String applicationPath(BeanContainer container) {
        for (Bean<?> bean : container.getBeans(Object.class, Any.Literal.INSTANCE)) {
            Class<?> type = bean.getBeanClass();
            for (Annotation annotation : type == null ? new Annotation[0] : type.getAnnotations()) {
                if (annotation.annotationType().getName().equals("jakarta.ws.rs.ApplicationPath")) {
                    try {
                        return String.valueOf(
                                annotation.annotationType().getMethod("value").invoke(annotation));
                    } catch (ReflectiveOperationException e) {
                        throw new IllegalStateException(annotation + " has no value", e);
                    }
                }
            }
        }
        return "";
    }
}

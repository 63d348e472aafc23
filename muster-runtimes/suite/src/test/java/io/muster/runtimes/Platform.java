package io.muster.runtimes;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.postgresql.Driver;

/** How to start the application on each runtime, with everything bound to loopback. */
enum Platform {
    HELIDON {
        @Override
        List<String> command(Server server) throws IOException {
            if (server.database().isEmpty()) {
                return onClassPath(server, "helidon", "io.helidon.Main");
            }
            return List.of(
                    server.java(),
                    "-Dserver.host=127.0.0.1",
                    "-Dserver.port=" + server.httpPort(),
                    "-Dorders.url=" + server.database().orElseThrow(),
                    // Narayana would otherwise open two ports.
                    "-DCoordinatorEnvironmentBean.transactionStatusManagerEnable=false",
                    "-DCoreEnvironmentBean.processImplementationClassName="
                            + "com.arjuna.ats.internal.arjuna.utils.UuidProcessId",
                    "-cp",
                    built("orders-helidon", "orders.jar") + File.pathSeparator + built("orders-helidon", "libs")
                            + File.separator + "*",
                    "io.helidon.Main");
        }
    },
    QUARKUS {
        @Override
        List<String> command(Server server) throws IOException {
            return quarkus(server, "quarkus");
        }
    },
    QUARKUS_4 {
        @Override
        List<String> command(Server server) throws IOException {
            return quarkus(server, "quarkus4");
        }
    },
    WELD {
        @Override
        List<String> command(Server server) throws IOException {
            return onClassPath(server, "weld", "io.muster.runtimes.WeldMain");
        }
    },
    LIBERTY {
        @Override
        List<String> command(Server server) throws IOException {
            Path home = Files.createDirectories(server.directory().resolve("servers/shop"));
            Files.copy(war(server), home.resolve("shop.war"), StandardCopyOption.REPLACE_EXISTING);
            Files.writeString(home.resolve("server.xml"), """
                    <server>
                      <featureManager>
                        <feature>microProfile-6.1</feature>
                        <feature>enterpriseBeansLite-4.0</feature>
                      </featureManager>
                      <httpEndpoint id="defaultHttpEndpoint" host="127.0.0.1" httpPort="%d" httpsPort="-1"/>
                      <webApplication location="${server.config.dir}/shop.war" contextRoot="/"/>
                      %s
                    </server>
                    """.formatted(
                            server.httpPort(),
                            server.database().map(Platform::libertyDatabase).orElse(LIBERTY_CONCURRENCY)));
            return List.of(
                    "env",
                    "WLP_USER_DIR=" + server.directory(),
                    "sh",
                    SERVERS.resolve("wlp/bin/server").toString(),
                    "run",
                    "shop");
        }

        @Override
        void redeploy(Server server) throws IOException {
            Files.setLastModifiedTime(
                    server.directory().resolve("servers/shop/shop.war"), FileTime.from(Instant.now()));
        }
    },
    WILDFLY {
        @Override
        List<String> command(Server server) throws IOException {
            Path home;
            try (Stream<Path> all = Files.list(SERVERS)) {
                home = all.filter(path -> path.getFileName().toString().startsWith("wildfly"))
                        .findFirst()
                        .orElseThrow();
            }
            Path configuration = Files.createDirectories(server.directory().resolve("configuration"));
            try (Stream<Path> files = Files.list(home.resolve("standalone/configuration"))) {
                for (Path file : files.toList()) {
                    Files.copy(file, configuration.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
                }
            }
            // This subsystem would connect to a collector.
            Path profile = configuration.resolve("standalone-microprofile.xml");
            String settings = Files.readString(profile).replaceAll("<subsystem [^>]*telemetry[^>]*/>", "");
            Path deployments = Files.createDirectories(server.directory().resolve("deployments"));
            if (server.database().isPresent()) {
                Files.copy(driver(), deployments.resolve("postgresql.jar"), StandardCopyOption.REPLACE_EXISTING);
                settings = settings.replace(
                                "datasource=\"java:jboss/datasources/ExampleDS", "datasource=\"java:/orders")
                        .replace(
                                "<datasources>", """
                                <datasources>
                                  <datasource jndi-name="java:/orders" pool-name="orders">
                                    <connection-url>%s</connection-url>
                                    <driver>postgresql.jar</driver>
                                    <validation>
                                      <valid-connection-checker class-name="%s"/>
                                      <validate-on-match>true</validate-on-match>
                                    </validation>
                                  </datasource>
                                """.formatted(server.database().orElseThrow(), WILDFLY_CHECKER));
            }
            Files.writeString(profile, settings);
            Files.copy(war(server), deployments.resolve("ROOT.war"), StandardCopyOption.REPLACE_EXISTING);
            return List.of(
                    "sh",
                    home.resolve("bin/standalone.sh").toString(),
                    "-c",
                    "standalone-microprofile.xml",
                    "-Djboss.server.base.dir=" + server.directory(),
                    "-Djboss.http.port=" + server.httpPort(),
                    "-Djboss.https.port=0",
                    "-Djboss.management.http.port=" + server.managementPort());
        }

        @Override
        void redeploy(Server server) throws IOException {
            Files.writeString(server.directory().resolve("deployments/ROOT.war.dodeploy"), "");
        }
    },
    PAYARA_7 {
        @Override
        List<String> command(Server server) throws IOException {
            return payara(server, "payara-7.jar");
        }

        @Override
        void redeploy(Server server) throws IOException {
            Files.writeString(server.directory().resolve("shop/.reload"), "");
        }
    };

    /** Without it, WildFly hands out a closed connection again. */
    private static final String WILDFLY_CHECKER =
            "org.jboss.jca.adapters.jdbc.extensions.novendor.JDBC4ValidConnectionChecker";

    /** Gives Muster's threads the names in {@code java:comp}. The application with JPA shows a server without it. */
    private static final String LIBERTY_CONCURRENCY =
            "<featureManager><feature>concurrent-3.0</feature></featureManager>";

    private static final Path SERVERS = Path.of("target/servers").toAbsolutePath();

    abstract List<String> command(Server server) throws IOException;

    /** Deploys the application again in the running server. */
    void redeploy(Server server) throws IOException {
        throw new UnsupportedOperationException(this + " deploys only at its start");
    }

    /** Returns whether the application runs with MicroProfile Health and Fault Tolerance. */
    boolean hasMicroProfile() {
        return this != WELD && this != QUARKUS_4;
    }

    private static List<String> quarkus(Server server, String module) throws IOException {
        return List.of(
                server.java(),
                "-Dquarkus.http.host=127.0.0.1",
                "-Dquarkus.http.port=" + server.httpPort(),
                "-jar",
                quarkusApplication(server, module).resolve("quarkus-run.jar").toString());
    }

    private static Path quarkusApplication(Server server, String module) throws IOException {
        if (server.database().isPresent()) {
            return built("orders-quarkus", "quarkus-app");
        }
        Path application = server.directory().resolve("quarkus-app");
        Trees.copy(built(module, "quarkus-app"), application);
        Path jar = application.resolve("app/shop.jar");
        Files.move(server.rebuild(jar), jar, StandardCopyOption.REPLACE_EXISTING);
        return application;
    }

    private static Path war(Server server) throws IOException {
        return server.database().isPresent()
                ? built("orders-war", "orders.war")
                : server.rebuild(built("war", "shop.war"));
    }

    private static String libertyDatabase(String url) {
        return """
                <featureManager><feature>persistence-3.1</feature></featureManager>
                <executor coreThreads="30"/>
                <dataSource id="DefaultDataSource" type="javax.sql.ConnectionPoolDataSource">
                  <jdbcDriver><library><file name="%s"/></library></jdbcDriver>
                  <properties.postgresql URL="%s"/>
                </dataSource>
                """.formatted(driver(), url);
    }

    private static Path driver() {
        return Path.of(URI.create(
                Driver.class.getProtectionDomain().getCodeSource().getLocation().toString()));
    }

    private static Path built(String module, String file) {
        return Path.of("..", module, "target", file).toAbsolutePath().normalize();
    }

    private static List<String> onClassPath(Server server, String module, String main) throws IOException {
        String path = server.rebuild(built(module, "shop.jar")) + File.pathSeparator + built(module, "libs")
                + File.separator + "*";
        return List.of(
                server.java(), "-Dserver.host=127.0.0.1", "-Dserver.port=" + server.httpPort(), "-cp", path, main);
    }

    private static List<String> payara(Server server, String jar) throws IOException {
        // Payara Micro deploys again only from a directory.
        Path application = server.directory().resolve("shop");
        try (FileSystem war = FileSystems.newFileSystem(war(server))) {
            Trees.copy(war.getPath("/"), application);
        }
        Path commands = Files.writeString(server.directory().resolve("preboot.txt"), """
                set configs.config.server-config.network-config.network-listeners\
                .network-listener.http-listener.address=127.0.0.1
                set configs.config.server-config.admin-service.das-config.dynamic-reload-enabled=true
                """);
        return List.of(
                server.java(),
                "-Djava.io.tmpdir=" + server.directory(),
                "-jar",
                SERVERS.resolve(jar).toString(),
                "--noHazelcast",
                "--disablePhoneHome",
                "--prebootcommandfile",
                commands.toString(),
                "--port",
                Integer.toString(server.httpPort()),
                "--contextroot",
                "/",
                "--deploy",
                application.toString());
    }
}

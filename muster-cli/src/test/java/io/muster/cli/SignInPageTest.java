package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Roles and refused sign-ins in Chromium. */
@Tag("deep")
@Tag("external")
class SignInPageTest extends DashboardCase {
    private static final String TOKEN = "t".repeat(32);

    @Test
    void anOperatorOfTheContainerSeesTheRoleAndItsButtons() {
        startThree();
        browser.devTools("Network.enable", Map.of());
        browser.devTools("Network.setExtraHTTPHeaders", Map.of("headers", Map.of("Test-Role", "muster-operator")));
        try {
            cluster.muster("transfer", "n1");
            browser.post("/url", Map.of("url", cluster.url("n1") + "/muster/ui"));
            browser.awaitText("#role", "operator");
            browser.run("window.confirm = () => true");
            browser.click("[data-member=n2] button", "Make leader");
            browser.awaitText(NOTICE, "Make leader: done");
            browser.click("nav a", "Queues");
            browser.awaitText("#queue-list", "mail");
            assertEquals(List.of(), labels("#queue-list button"));
            browser.devTools("Network.setExtraHTTPHeaders", Map.of("headers", Map.of("Test-Role", "guest")));
            browser.awaitText("#problem", "user ada lacks the role muster-monitor");
        } finally {
            browser.devTools("Network.setExtraHTTPHeaders", Map.of("headers", Map.of()));
        }
    }

    @Test
    void aRefusedTokenGetsTheReasonAndClosesTheDialog() throws IOException {
        Path tokens = directory.resolve("tokens");
        String others = "\nadmin " + "o".repeat(32) + " nodes=n7\n";
        Files.writeString(tokens, "admin " + TOKEN + others);
        startOne("muster.management.tokens-file", tokens.toString());
        open("queues", TOKEN);
        browser.click("#queue-list button", "Limits");
        browser.awaitText("#ask-title", "Limits");
        Files.writeString(tokens, "admin " + TOKEN + " expires=2020-01-01T00:00:00Z" + others);
        browser.awaitText("#problem", "the token expired at 2020");
        assertEquals(false, browser.run("return document.getElementById('ask').open"));
        DashboardTest.signIn(browser, "o".repeat(32));
        browser.awaitText("#problem", "call one of [n7]");
        DashboardTest.signIn(browser, TestNode.MONITOR);
        browser.awaitText("#role", "monitor");
    }

    @Test
    void anAdministratorSignsInAndActsOverHttps() throws Exception {
        startOne();
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(selfSigned()));
        node.serveOn(server);
        try {
            browser.post(
                    "/url",
                    Map.of("url", "https://127.0.0.1:" + server.getAddress().getPort() + "/muster/ui#/queues"));
            DashboardTest.signIn(browser, TestNode.ADMIN);
            browser.click("#queue-list button", "Pause");
            browser.awaitText(NOTICE, "Pause: done");
            assertTrue(services.queues().status("mail").paused());
        } finally {
            server.stop(0);
        }
    }

    private SSLContext selfSigned() throws Exception {
        Path store = directory.resolve("store.p12");
        Process keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-keyalg",
                        "RSA",
                        "-dname",
                        "CN=test",
                        "-storepass",
                        "password",
                        "-keystore",
                        store.toString())
                .start();
        assertTrue(keytool.waitFor(TestCluster.TIMEOUT));
        char[] password = "password".toCharArray();
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(store.toFile(), password), password);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }
}

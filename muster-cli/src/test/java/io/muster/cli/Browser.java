package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.json.Json;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** Headless Chromium with a fresh profile, driven through WebDriver on loopback. */
final class Browser implements AutoCloseable {
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final FreePort port;
    private final Process driver;
    private String session = "";

    /** Skips the test if Chromium or its driver is not on the PATH. */
    Browser(Path directory) throws IOException {
        String chromium = find("chromium", "chromium-browser");
        String program = find("chromedriver");
        port = FreePort.lease();
        driver = new ProcessBuilder(program, "--port=" + port.number())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("chromedriver.log").toFile())
                .start();
        try {
            TestCluster.until("the driver listens", this::listens);
            // Chromium's sandbox cannot start as root, which is usual in containers. No host name resolves.
            List<String> flags = List.of(
                    "--headless=new",
                    "--no-sandbox",
                    "--disable-gpu",
                    "--disable-dev-shm-usage",
                    "--disable-background-networking",
                    "--disable-component-update",
                    "--disable-sync",
                    "--no-first-run",
                    "--no-proxy-server",
                    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
                    "--hide-scrollbars",
                    "--window-size=1280,940",
                    "--user-data-dir=" + directory.resolve("profile"));
            Object made = post(
                    "",
                    Map.of(
                            "capabilities",
                            Map.of(
                                    "alwaysMatch",
                                    Map.of(
                                            "goog:chromeOptions",
                                            Map.of("binary", chromium, "args", flags),
                                            "goog:loggingPrefs",
                                            Map.of("browser", "SEVERE")))));
            session = "/" + ((Map<?, ?>) made).get("sessionId");
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    private static String find(String... names) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .flatMap(directory -> Stream.of(names).map(name -> Path.of(directory, name)))
                .filter(Files::isExecutable)
                .map(Path::toString)
                .findFirst()
                .orElseGet(() -> Assumptions.abort(names[0] + " is not on the PATH, so the dashboard is not tested"));
    }

    private boolean listens() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port.number())) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    private Object call(String method, String path, String body) {
        HttpResponse<String> response = http.sendAsync(
                        HttpRequest.newBuilder(
                                        URI.create("http://127.0.0.1:" + port.number() + "/session" + session + path))
                                .timeout(Timeouts.minutes(2))
                                .method(method, HttpRequest.BodyPublishers.ofString(body))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .join();
        assertEquals(200, response.statusCode(), response::body);
        return ((Map<?, ?>) Json.parse(response.body())).get("value");
    }

    Object post(String path, Map<String, ?> body) {
        return call("POST", path, Json.write(body));
    }

    Object run(String script, Object... arguments) {
        return post("/execute/sync", Map.of("script", script, "args", List.of(arguments)));
    }

    void awaitText(String selector, String text) {
        try {
            TestCluster.until(
                    selector + " shows " + text,
                    () -> Boolean.TRUE.equals(run(
                            "return [...document.querySelectorAll(arguments[0])]"
                                    + ".some(e => e.checkVisibility() && e.textContent.includes(arguments[1]))",
                            selector,
                            text)));
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "; the page shows: " + run("return document.body.innerText"), e);
        }
    }

    void click(String selector, String text) {
        awaitText(selector, text);
        run(
                "[...document.querySelectorAll(arguments[0])].find(e => e.textContent.includes(arguments[1])).click()",
                selector,
                text);
    }

    /** Sets a field as a user would, with the events that follow. */
    void type(String selector, String text) {
        run(
                "const field = document.querySelector(arguments[0]); field.value = arguments[1];"
                        + "['input', 'change'].forEach(name => field.dispatchEvent(new Event(name, {bubbles: true})))",
                selector,
                text);
    }

    /** Sets the size of the viewport, which can be narrower than a window. */
    void resize(int width, int height) {
        Map<String, ?> size = Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false);
        post("/goog/cdp/execute", Map.of("cmd", "Emulation.setDeviceMetricsOverride", "params", size));
    }

    void screenshot(String name) throws IOException {
        Files.write(
                Path.of("target", name + ".png"), Base64.getDecoder().decode((String) call("GET", "/screenshot", "")));
    }

    @Override
    public void close() {
        try {
            if (!session.isEmpty()) {
                call("DELETE", "", "");
            }
        } finally {
            driver.descendants().forEach(ProcessHandle::destroyForcibly);
            driver.destroyForcibly();
            http.shutdownNow();
            port.close();
        }
    }
}

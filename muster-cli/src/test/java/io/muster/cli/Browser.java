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
    /** The codes of keys in WebDriver. */
    static final String TAB = Character.toString(0xE004);

    static final String ENTER = Character.toString(0xE007);
    static final String ESCAPE = Character.toString(0xE00C);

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
                                            "acceptInsecureCerts",
                                            true,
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

    /** Returns the visible text of the first element that a selector matches. */
    String text(String selector) {
        return (String) run("return document.querySelector(arguments[0]).innerText", selector);
    }

    void await(String condition) {
        TestCluster.until(condition, () -> Boolean.TRUE.equals(run("return " + condition)));
    }

    void devTools(String command, Map<String, ?> parameters) {
        post("/goog/cdp/execute", Map.of("cmd", command, "params", parameters));
    }

    /** Returns the position of the middle of an element in the viewport. */
    List<?> locate(String selector, String text) {
        awaitText(selector, text);
        return (List<?>) run(
                "const e = [...document.querySelectorAll(arguments[0])]"
                        + ".find(e => e.textContent.includes(arguments[1]));"
                        + "e.scrollIntoView({block: 'nearest'}); const box = e.getBoundingClientRect();"
                        + "return [box.x + box.width / 2, box.y + box.height / 2]",
                selector,
                text);
    }

    /** Presses or releases the mouse button. The second click of a double click has the count 2. */
    void mouse(String type, List<?> at, int count) {
        devTools(
                "Input.dispatchMouseEvent",
                Map.of("type", type, "x", at.getFirst(), "y", at.getLast(), "button", "left", "clickCount", count));
    }

    void clickAt(List<?> at, int count) {
        mouse("mousePressed", at, count);
        mouse("mouseReleased", at, count);
    }

    /** Presses a key for each character, in the element that has the focus. */
    void press(String keys) {
        List<Map<String, String>> strokes = keys.chars()
                .mapToObj(Character::toString)
                .flatMap(key -> Stream.of("keyDown", "keyUp").map(type -> Map.of("type", type, "value", key)))
                .toList();
        post("/actions", Map.of("actions", List.of(Map.of("type", "key", "id", "keyboard", "actions", strokes))));
    }

    /** Presses Tab until an element has the focus. */
    void tabTo(String selector, String text) {
        awaitText(selector, text);
        TestCluster.until("Tab reaches " + selector + " " + text, () -> {
            press(TAB);
            return Boolean.TRUE.equals(run(
                    "const e = document.activeElement;"
                            + "return e.matches(arguments[0]) && e.textContent.includes(arguments[1])",
                    selector,
                    text));
        });
    }

    /** Sets the size of the viewport, which can be narrower than a window. */
    void resize(int width, int height) {
        Map<String, ?> size = Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false);
        devTools("Emulation.setDeviceMetricsOverride", size);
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

package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.Services;
import io.muster.service.management.internal.ApiResponse;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** A browser for a class of tests, and a new cluster for each test. A new port gives each an empty tab storage. */
abstract class DashboardCase {
    static final String NOTICE = "#notice";
    static final StartOptions TOMORROW = StartOptions.DEFAULT.withDelay(Duration.ofDays(1));

    static Browser browser;

    @TempDir
    Path directory;

    TestCluster cluster;
    TestNode node;
    Services services;
    Workflows workflows;
    Post post;
    Shop shop;

    /** Lets the requests go on that {@link #hold} has stopped. */
    final CompletableFuture<Boolean> released = new CompletableFuture<>();

    @BeforeAll
    static void startBrowser(@TempDir Path profile) throws IOException {
        browser = null;
        browser = new Browser(profile);
    }

    @AfterAll
    static void stopBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    @AfterEach
    void stopCluster() {
        released.complete(true);
        browser.post("/url", Map.of("url", "about:blank"));
        if (cluster != null) {
            cluster.close();
        }
        for (Object line : (List<?>) browser.post("/se/log", Map.of("type", "browser"))) {
            assertEquals("network", ((Map<?, ?>) line).get("source"), line::toString);
        }
    }

    void startOne(String... settings) {
        cluster = new TestCluster(directory, "n1");
        deploy("n1", settings);
        cluster.awaitReady();
        // The banner of an unready node would move the buttons when it goes.
        TestCluster.until(
                "the workflows are verified", () -> workflows.unready().isEmpty());
    }

    void startThree() {
        cluster = new TestCluster(directory, "n1", "n2", "n3");
        List.of("n3", "n2", "n1").forEach(this::deploy);
        cluster.awaitReady();
    }

    /** Starts or restarts a node. The fields of this class refer to the node n1, which serves the page. */
    void deploy(String id, String... settings) {
        Stream<String> common = Stream.of(
                "muster.release",
                "off",
                TestNode.COLLECTIONS,
                "",
                "muster.queue.mail.concurrency",
                "20",
                "muster.management.allow-writes",
                "true",
                "muster.management.changes-per-minute",
                "10000");
        cluster.deploy(
                id, new Customers(), Stream.concat(common, Stream.of(settings)).toArray(String[]::new));
        Post itsPost = Post.on(cluster.on(id).services);
        Shop itsShop = new Shop(cluster.on(id).services);
        if (id.equals("n1")) {
            node = cluster.on(id);
            services = node.services;
            workflows = services.workflows();
            post = itsPost;
            shop = itsShop;
        }
    }

    void open(String tab) {
        open(tab, TestNode.ADMIN);
    }

    void open(String tab, String token) {
        browser.post("/url", Map.of("url", cluster.url("n1") + "/muster/ui#/" + tab));
        DashboardTest.signIn(browser, token);
        browser.awaitText("nav a", "Overview");
        browser.run("window.confirm = () => true");
    }

    void reload() {
        browser.post("/refresh", Map.of());
        browser.awaitText("nav a", "Overview");
        browser.run("window.confirm = () => true");
    }

    void orders(String... keys) {
        Stream.of(keys).forEach(key -> workflows.start(TestNode.Order.class, key, "tea"));
        awaitCount("order", WorkflowState.WAITING, count("order", null));
    }

    void letters(int number, String tenant, StartOptions options) {
        services.jobs()
                .of(Post::send)
                .enqueueAll(
                        IntStream.range(0, number)
                                .mapToObj(i -> new Post.Letter(tenant + i, 1))
                                .toList(),
                        Post.Letter::to,
                        letter -> options.withAttribute("tenant", tenant));
    }

    /** Counts the executions of a type in a state, or in any state for null. */
    long count(String type, @Nullable WorkflowState state) {
        return workflows.counts().stream()
                .filter(count -> count.type().equals(type) && (state == null || count.state() == state))
                .mapToLong(WorkflowSearch.Count::count)
                .sum();
    }

    void awaitCount(String type, WorkflowState state, long number) {
        TestCluster.until(number + " are " + state, () -> count(type, state) == number);
    }

    /** Lets the node run the next request of a route, and loses the answer. */
    void dropNext(String path) {
        AtomicBoolean armed = new AtomicBoolean(true);
        node.interference = (request, api) -> {
            ApiResponse response = api.handle(request);
            return request.path().equals(path) && armed.getAndSet(false) ? null : response;
        };
    }

    /** Stops the requests of some routes before the node sees them, until {@link #released} completes. */
    void hold(Predicate<String> paths) {
        node.interference = (request, api) -> {
            if (paths.test(request.path())) {
                released.join();
            }
            return api.handle(request);
        };
    }

    /** Returns the paths of the requests that the node gets from now on. */
    List<String> record() {
        List<String> paths = new CopyOnWriteArrayList<>();
        node.interference = (request, api) -> {
            paths.add(request.path());
            return api.handle(request);
        };
        return paths;
    }

    /** Waits until the page has refreshed itself a number of times. */
    static void awaitRefreshes(List<String> paths, int number) {
        int before = Collections.frequency(paths, "node");
        TestCluster.until("the page refreshes", () -> Collections.frequency(paths, "node") >= before + number);
    }

    /** Opens the dialog of a write, and sends one that adds customers. */
    static void callBean(int amount) {
        browser.click("#bean-list button", "Call a write");
        browser.awaitText("#ask-title", "Call Customers");
        browser.type("#ask textarea", "[{\"item\":\"pro\",\"amount\":" + amount + "}]");
        browser.click("#ask-submit", "Call");
    }

    long customers() {
        return node.add("count", 0);
    }

    static Object labels(String selector) {
        return browser.run("return [...document.querySelectorAll(arguments[0])].map(e => e.textContent)", selector);
    }
}

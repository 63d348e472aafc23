package io.muster.cli;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The releases on the dashboard, in Chromium. It leaves a screenshot in {@code target}. */
@Tag("deep")
@Tag("external")
class ReleasePanelTest {
    @TempDir
    Path directory;

    @Test
    void showsAWaitingSwitchAndBeginsIt() throws Exception {
        try (Browser browser = new Browser(directory);
                TestCluster cluster = new TestCluster(directory, "n1", "n2", "n3")) {
            ReleaseVerbsTest.startAll(cluster, Builds.Saving::new);
            browser.post("/url", Map.of("url", cluster.url("n1") + "/muster/ui/"));
            DashboardTest.signIn(browser, TestNode.ADMIN);
            browser.awaitText("#releases td:nth-child(5)", "active");

            ReleaseVerbsTest.deploySlowBuild(cluster);
            browser.awaitText("#releases td:nth-child(4)", "standby");
            browser.awaitText("#releases p", "MUSTER-0612");
            browser.screenshot("dashboard-releases");

            browser.run("window.confirm = () => true");
            browser.click("#releases button", "Switch now");
            browser.awaitText("#releases td:nth-child(3)", "standby");
            browser.awaitText("#releases td:nth-child(4)", "active");
        }
    }
}

package io.muster.testing.process.nemesis;

import io.muster.testing.process.Await;
import io.muster.testing.process.Nemesis;
import io.muster.testing.process.Scene;
import io.muster.testing.process.Strike;
import io.muster.testing.proxy.Link;
import io.muster.testing.scale.Timeouts;
import java.time.Duration;
import java.util.List;

/**
 * Breaks connections one after another by reset, half-close or a cut within a frame. The nodes must reconnect before
 * the next break.
 *
 * @param times number of breaks
 */
public record ResetStorm(int times) implements Nemesis {
    private static final Duration TIMEOUT = Timeouts.seconds(30);
    private static final int CUT_WITHIN = 200;

    @Override
    public String kind() {
        return "reset storm";
    }

    @Override
    public Strike strike(Scene scene) {
        List<Link> links = scene.cluster().links().all();
        int broken = 0;
        for (int i = 0; i < times; i++) {
            Link link = links.get(scene.random().nextInt(links.size()));
            Await.until(
                    "link " + link + " is connected",
                    TIMEOUT,
                    () -> link.counts().connections() > 0);
            broken += switch (scene.random().nextInt(3)) {
                case 0 -> link.reset();
                case 1 -> link.halfClose();
                default -> cut(link, 1 + scene.random().nextInt(CUT_WITHIN));
            };
        }
        Scene.demand(broken > 0, "no connection was broken");
        scene.progress().await(Target.WRITES);
        scene.cluster().awaitReady();
        return new Strike.Happened(broken + " connections broke");
    }

    private static int cut(Link link, int bytes) {
        long before = link.counts().cuts();
        link.cutAfter(bytes);
        Await.until("link " + link + " was cut", TIMEOUT, () -> link.counts().cuts() > before);
        return 1;
    }
}

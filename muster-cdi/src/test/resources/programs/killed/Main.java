package killed;

import io.muster.MusterNode;
import io.muster.cdi.Cluster;
import io.muster.cdi.extension.MusterExtension;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jboss.weld.environment.se.Weld;
import org.jboss.weld.environment.se.WeldContainer;

/** Writes the amounts 1 to 130 to a bean and to a state machine, and halts with writes after their snapshots. */
public class Main {
    public static void main(String[] arguments) throws InterruptedException {
        MusterNode.Builder builder = MusterNode.builder()
                .nodeId("n1")
                .host("127.0.0.1")
                .port(0)
                .dataDirectory(Path.of(arguments[0], "machine"))
                .group("default", new Sum());
        for (String each : new String[] {"snapshot.entries=100", "log.segment-size=1MiB", "limits.command-size=64KiB"}) {
            String[] pair = ("muster." + each).split("=");
            builder.property(pair[0], pair[1]);
            System.setProperty(pair[0], pair[1]);
        }
        MusterNode node = builder.start();
        System.setProperty("muster.node.id", "n1");
        System.setProperty("muster.node.host", "127.0.0.1");
        System.setProperty("muster.node.port", "0");
        System.setProperty("muster.data.dir", Path.of(arguments[0], "bean").toString());
        WeldContainer container = new Weld()
                .disableDiscovery()
                .addExtension(new MusterExtension())
                .addBeanClass(Till.class)
                .initialize();
        Till till = container.select(Till.class).get();
        for (long amount = 1; amount <= 130; amount++) {
            node.group("default").write(amount, Duration.ofSeconds(30));
            try {
                till.sell(amount, null);
            } catch (IllegalArgumentException declined) {
                // The log keeps the failed write.
            }
            Thread.sleep(amount == 120 ? 4_000 : 0);
        }
        boolean hasTail = true;
        for (var status : List.of(node.status(), container.select(Cluster.class).get().status())) {
            hasTail &= status.snapshotIndex() > 0 && status.snapshotIndex() + 10 <= status.appliedIndex();
        }
        Runtime.getRuntime().halt(hasTail ? 0 : 1);
    }
}

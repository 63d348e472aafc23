package limits;

import io.muster.ApplyContext;
import io.muster.MusterNode;
import io.muster.StateMachine;
import io.muster.WriteOptions;
import io.muster.service.Service;
import io.muster.service.Services;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import limits.Filler.Kind;

/**
 * Offers data to one node with default settings, and writes how many values it has accepted and kept to the file
 * {@code counts}. Each argument is a step: {@code KIND=MEBIBYTES}, {@code EACH=MEBIBYTES} or {@code WAIT=SECONDS}.
 */
public final class Main {
    private final List<Accepted> accepted = new ArrayList<>();
    private final Filler filler;
    private int offered;

    private record Accepted(Kind kind, int number, long receipt) {}

    public static final class Serials implements StateMachine<String, String> {
        private long last;

        @Override
        public String apply(String command, ApplyContext context) {
            return Filler.text(++last);
        }
    }

    private Main() {
        Services services = Services.start(
                MusterNode.builder()
                        .nodeId("n1")
                        .host("127.0.0.1")
                        .port(0)
                        .dataDirectory(Path.of("data"))
                        .property("muster.write.timeout", "2m")
                        .property("muster.read.timeout", "2m")
                        .group("default", new Serials()),
                Service.WORKFLOWS,
                Service.ENTITIES,
                Service.TOPICS,
                Service.COLLECTIONS);
        MusterNode node = services.node();
        node.groups().forEach(group -> node.awaitLeader(group, Filler.TIMEOUT));
        filler = new Filler(services, key -> node.group("default")
                .<String>writeAll(List.of(key), WriteOptions.of(Filler.TIMEOUT).withIdempotencyKey(key))
                .get(0));
    }

    public static void main(String[] steps) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        Main program = new Main();
        for (String step : steps) {
            String[] parts = step.split("=");
            int amount = Integer.parseInt(parts[1]);
            switch (parts[0]) {
                case "WAIT" -> Thread.sleep(Duration.ofSeconds(amount));
                case "EACH" -> program.offer(amount, Kind.values());
                default -> program.offer(amount, Kind.valueOf(parts[0]));
            }
        }
        Files.write(Path.of("counts"), program.counts().entrySet().stream().map(Object::toString).toList());
        Runtime.getRuntime().halt(0);
    }

    private void offer(int mebibytes, Kind... kinds) throws InterruptedException {
        for (int left = (mebibytes << 20) / Filler.VALUE_BYTES; left > 0; left--) {
            int number = offered++;
            for (Kind kind : kinds) {
                filler.offer(kind, number).ifPresent(receipt -> accepted.add(new Accepted(kind, number, receipt)));
            }
        }
    }

    private Map<String, Integer> counts() throws InterruptedException {
        Map<String, Integer> counts = new TreeMap<>();
        for (Accepted each : accepted) {
            counts.merge(each.kind() + " accepted", 1, Integer::sum);
            boolean kept = filler.keeps(each.kind(), each.number(), each.receipt());
            counts.merge(each.kind() + " kept", kept ? 1 : 0, Integer::sum);
        }
        return counts;
    }
}

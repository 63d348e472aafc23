package io.muster.service.internal.builds;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.config.ClientIds;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.job.JobOptions;
import io.muster.spi.CommandHandler;
import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

@SuppressWarnings("SameNameButDifferent") // two builds of one class
class ClientBuildsTest {
    private final Map<String, Builds> builds = new TreeMap<>();

    private void deploy(SimNodes sim, String node, int version) {
        sim.restart(node);
        builds.get(node).define(ClientBuildsTest.class, Definition.workflow("order", version));
        sim.runFor(Duration.ofSeconds(65));
    }

    private List<String> outdated() {
        return builds.keySet().stream().filter(id -> builds.get(id).outdated()).toList();
    }

    @Test
    void aClientAndTheMembersLearnOfEachOthersBuilds() {
        try (SimNodes sim = SimNodes.builder(1)
                .nodes(2)
                .founders(1)
                .properties(id -> id.equals("n2") ? Map.of("muster.role", "client") : Map.of())
                .groups(id -> Map.of(MusterNode.DEFAULT_GROUP, CommandHandler.NONE))
                .onStart(node -> {
                    Builds started = new Builds();
                    started.start(node);
                    builds.put(ClientIds.nameOf(node.id()), started);
                })
                .start()) {
            deploy(sim, "n1", 1);
            deploy(sim, "n2", 2);
            assertEquals(List.of("n1"), outdated());
            deploy(sim, "n1", 3);
            assertEquals(List.of("n2"), outdated());
        }
    }

    static final class First {
        record Mail(String to) {}

        final List<Mail> sent = new ArrayList<>();

        void send(Mail mail) {
            sent.add(mail);
        }
    }

    static final class Second {
        record Mail(String to, String copy) {}

        final List<Mail> sent = new ArrayList<>();

        void send(Mail mail) {
            sent.add(mail);
        }
    }

    @Test
    @SuppressWarnings("serial") // the reference only names the job
    void aJobWithAFieldOfAShortLivedClientWaitsForTheMembersDeployment() {
        Map<String, String> keys = Map.of("muster.shards", "1");
        MusterConfig config = MusterConfig.read(keys::get, keys.keySet()).orThrow();
        Map<String, Services> nodes = new TreeMap<>();
        First first = new First();
        Second second = new Second();
        Map<String, Object> code = new TreeMap<>(Map.of("n1", first, "n2", second));
        try (SimNodes sim = SimNodes.builder(1)
                .nodes(2)
                .founders(1)
                .property("muster.shards", "1")
                .properties(id -> id.equals("n2") ? Map.of("muster.role", "client") : Map.of())
                .groups(id -> {
                    nodes.put(id, Services.prepare(config, List.of(Service.WORKFLOWS)));
                    return nodes.get(id).handlers();
                })
                .onStart(node -> {
                    String name = ClientIds.nameOf(node.id());
                    nodes.get(name).attach(node);
                    nodes.get(name).jobs().register(code.get(name), "send", JobOptions.DEFAULT.withName("mail"));
                })
                .start()) {
            sim.runFor(Duration.ofSeconds(5));
            sim.restart("n2");
            Second.Mail mail = new Second.Mail("ann", "boss");
            nodes.get("n2").jobs().enqueue(Second::send, mail);
            sim.crash("n2");
            sim.runFor(Duration.ofSeconds(30));
            assertEquals(List.of(), first.sent);

            code.put("n1", second);
            sim.restart("n1");
            sim.runUntil("the job", Duration.ofMinutes(1), () -> !second.sent.isEmpty());
            assertEquals(List.of(mail), second.sent);
        }
    }
}

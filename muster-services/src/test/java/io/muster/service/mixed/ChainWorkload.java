package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.MusterNode;
import io.muster.WriteOptions;
import io.muster.service.OrderChain;
import io.muster.service.Services;
import io.muster.spi.CommandHandler;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Chains of work in tiny heaps. An outage of a partner fills a topic, its backlog and the whole budget before the first
 * fault. Every accepted order must then get one mail, without an operator.
 */
final class ChainWorkload implements Workload {
    private final OrderChain chain = new OrderChain(MusterNode.DEFAULT_GROUP);
    private final List<String> accepted = new ArrayList<>();
    private final Tally tally;
    private int steps;

    ChainWorkload(Tally tally) {
        this.tally = tally;
    }

    @Override
    public List<String> outcomes() {
        return List.of("chain: mail");
    }

    @Override
    public Map<String, String> configuration(String member) {
        return Map.of("muster.limits.heap", member.equals("n2") ? "16MiB" : "20MiB");
    }

    @Override
    public void declare(String node, Map<String, CommandHandler> groups) {
        groups.put(MusterNode.DEFAULT_GROUP, chain.handler(node));
    }

    @Override
    public void declare(String node, Services unstarted) {
        chain.declare(node, unstarted);
    }

    @Override
    public void install(Services services) {
        if (!services.node().config().client()) {
            chain.install(services);
        }
    }

    @Override
    public void prepare(MixedCluster cluster) {
        accepted.addAll(chain.fill(cluster.on(cluster.running().getFirst())));
    }

    @Override
    public void observe(MixedCluster cluster) {
        chain.partnerDown = ++steps < 20;
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        String command = (random.nextBoolean() ? "p" : "m") + id;
        accepted.add(id);
        return services -> chain.write(services, command);
    }

    @Override
    public void recovered(Recovery recovery, Instant time) {
        accepted.clear();
    }

    @Override
    public boolean idle(Services services) {
        return chain.mails.keySet().containsAll(accepted) && chain.isDrained(services);
    }

    @Override
    public void verify(Services services) {
        for (String id : accepted) {
            assertEquals(1, chain.mails.get(id).size(), "the mails of " + id);
            tally.count("chain: mail");
        }
    }

    @Override
    public void retire(Services services) throws Exception {
        chain.stopConsumers();
    }

    @Override
    public void verifyGone(Services services) {
        assertEquals(0, OrderChain.topic(services).status().bytes());
        services.topics().delete(OrderChain.TOPIC);
        // A group removes expired sessions and keys when it applies a command.
        services.node().group(MusterNode.DEFAULT_GROUP).call(new byte[1], WriteOptions.of(Duration.ofSeconds(3)));
    }
}

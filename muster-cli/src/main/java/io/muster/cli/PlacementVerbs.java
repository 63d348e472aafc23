package io.muster.cli;

import io.muster.service.sharding.PlacementStatus;
import picocli.CommandLine.Command;

/** The verb {@code placement}. */
@Command(name = "placement", description = "Shows which nodes hold which shards, or drains a node of its shards.")
final class PlacementVerbs implements Runnable {
    private final CommonOptions cli;

    PlacementVerbs(CommonOptions cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        PlacementStatus status = cli.client().placement();
        cli.output.either(status, () -> {
            cli.output.done(
                    !status.enabled()
                            ? "placement is off: every node holds every shard"
                            : status.problem()
                                    .orElse(
                                            status.settled()
                                                    ? "placement is settled"
                                                    : "placement is not settled yet"));
            cli.output.table(status.nodes(), "node=id", "zone", "state", "held", "led");
            cli.output.table(status.shards(), "shard=name", "leader", "replicas", "learners", "bytes");
        });
    }
}

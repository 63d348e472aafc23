package io.muster.cli;

import io.muster.service.sharding.PlacementStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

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

    @Command(name = "drain", description = "Starts to move all shards off a node. Its restart undoes this.")
    void drain(@Parameters(paramLabel = "NODE") String node) {
        cli.output.change(node + " gives its shards away; 'muster placement' shows the progress", () -> cli.client()
                .setDraining(node, true));
    }

    @Command(name = "resume", description = "Lets a drained node take shards again.")
    void resume(@Parameters(paramLabel = "NODE") String node) {
        cli.output.change(node + " takes shards", () -> cli.client().setDraining(node, false));
    }
}

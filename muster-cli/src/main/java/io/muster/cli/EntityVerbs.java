package io.muster.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The verb {@code entities}. */
@Command(name = "entities", description = "Lists the largest saved states of entities, or deletes one.")
final class EntityVerbs implements Runnable {
    private final CommonOptions cli;

    @Option(names = "--shard", paramLabel = "NAME", description = "Lists only the states in this shard.")
    String shard = "";

    @Option(names = "--limit", paramLabel = "N", description = "Lists this many states, by default 20.")
    int limit = 20;

    EntityVerbs(CommonOptions cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        cli.output.table(cli.client().largestStates(shard, limit), "type", "entity=entityId", "shard", "bytes");
    }
}

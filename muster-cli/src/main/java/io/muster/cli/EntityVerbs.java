package io.muster.cli;

import io.muster.service.entity.SavedState;
import io.muster.service.entity.internal.EntityInspection;
import io.muster.service.internal.operations.Operation;
import io.muster.service.internal.operations.OperationSender;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verb {@code entities}. */
@Command(name = "entities", description = "Lists or exports the saved states of entities, shows one, or deletes one.")
final class EntityVerbs implements Runnable {
    private final CommonOptions cli;

    @Option(names = "--shard", paramLabel = "NAME", description = "Lists only the states in this shard.")
    String shard = "";

    @Option(names = "--limit", paramLabel = "N", description = "Lists this many states, by default 20.")
    int limit = 20;

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description = "Lists the entities of this type by id, not the largest.")
    String type = "";

    @Option(names = "--after", paramLabel = "ID", description = "With --type, begins after this id.")
    String after = "";

    EntityVerbs(CommonOptions cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        List<SavedState> states = type.isEmpty()
                ? cli.client().largestStates(shard, limit)
                : cli.client()
                        .unwrap(OperationSender.class)
                        .list(SavedState.class, Operation.ENTITIES_LIST.with(type, after, limit));
        cli.output.table(states, "type", "entity=entityId", "shard", "bytes");
    }

    @Command(name = "export", description = "Downloads the saved states of a type as JSON Lines.")
    void export(
            @Parameters(paramLabel = "TYPE") String ofType,
            @Parameters(
                            paramLabel = "FILE",
                            arity = "0..1",
                            defaultValue = "-",
                            description = "Standard output by default.")
                    Path file,
            @Mixin ExportFile export)
            throws IOException {
        export.save(cli, Operation.EXPORT.named("entity", ofType, "unmasked", export.unmasked), file);
    }

    @Command(name = "state", description = "Prints the saved state of an entity, as JSON.")
    void state(@Parameters(paramLabel = "TYPE") String ofType, @Parameters(paramLabel = "ID") String id) {
        cli.output.json(cli.client()
                .unwrap(OperationSender.class)
                .value(EntityInspection.Shown.class, Operation.ENTITIES_STATE.with(ofType, id))
                .json());
    }
}

package io.muster.cli;

import io.muster.service.internal.operations.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verb {@code export}. */
@Command(name = "export", description = "Downloads all beans, collections and entity states as JSON Lines.")
final class ExportVerb implements Callable<Integer> {
    private final CommonOptions cli;

    @Parameters(paramLabel = "FILE", arity = "0..1", defaultValue = "-", description = "Standard output by default.")
    Path file = Path.of("-");

    @Option(names = "--bean", paramLabel = "BEAN", description = "Only this bean.")
    @Nullable
    String bean;

    @Option(names = "--group", paramLabel = "GROUP", description = "Only the beans of this group.")
    @Nullable
    String group;

    @Option(names = "--local", description = "Needs no quorum, but may be out of date.")
    boolean local;

    @Mixin
    ExportFile export = new ExportFile();

    ExportVerb(CommonOptions cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() throws IOException {
        export.save(cli, Operation.EXPORT.with(export.unmasked, local, bean, group), file);
        return 0;
    }
}

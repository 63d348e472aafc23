package io.muster.cli;

import io.muster.service.management.SqlOperations;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The verb {@code sql-ahead}. */
@Command(name = "sql-ahead", description = "Lists or dismisses the work whose SQL committed after the restored backup.")
final class SqlAheadVerbs implements Runnable {
    private final CommonOptions cli;

    SqlAheadVerbs(CommonOptions cli) {
        this.cli = cli;
    }

    private SqlOperations sql() {
        return cli.client().sqlOperations();
    }

    @Override
    public void run() {
        List<SqlOperations.Ahead> all = new ArrayList<>(sql().ahead(""));
        for (int before = 0; all.size() > before; ) {
            before = all.size();
            all.addAll(sql().ahead(all.getLast().id()));
        }
        cli.output.table(all, "id", "kind", "type", "key", "committed", "lost");
    }

    @Command(name = "dismiss", description = "Removes an entry, so that a new execution with its key runs its SQL.")
    void dismiss(@Parameters(paramLabel = "ID", description = "The id of an entry, or all.") String id) {
        cli.output.change("dismissed " + id, () -> sql().dismiss(id));
    }
}

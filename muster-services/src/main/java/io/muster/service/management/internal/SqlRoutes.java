package io.muster.service.management.internal;

import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.internal.Names;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.service.internal.operations.Operation;
import io.muster.service.internal.sql.AheadList;
import io.muster.service.internal.sql.Database;
import io.muster.service.internal.sql.StepOwner;
import io.muster.service.management.SqlOperations;
import java.util.List;
import javax.sql.DataSource;

/** The routes below {@code sql}. */
record SqlRoutes(Services services) {
    List<Route> routes() {
        return List.of(
                Route.list(
                        Operation.SQL_AHEAD,
                        SqlOperations.Ahead.class,
                        in -> list().page(in.text("after"), in.number("limit", 100)).stream()
                                .map(this::shown)
                                .toList()),
                Route.change(Operation.SQL_AHEAD_DISMISS, in -> dismiss(in.text("id"))));
    }

    private AheadList list() {
        DataSource source = services.unwrap(Database.class).source();
        if (source == null) {
            throw new Rejection(
                    404,
                    "node '" + services.node().id() + "' has no database: the application has no SQL steps, or the"
                            + " node is a witness");
        }
        return new AheadList(
                source,
                ServiceKeys.externalName(services.node().config()),
                services.node().host());
    }

    private SqlOperations.Ahead shown(AheadList.Entry entry) {
        StepOwner owner = entry.owner();
        boolean lost = owner.kind().equals(StepOwner.EXECUTION) && !exists(owner);
        return new SqlOperations.Ahead(entry.id(), owner.kind(), owner.type(), owner.key(), entry.committed(), lost);
    }

    private boolean exists(StepOwner owner) {
        return services.runs(Service.WORKFLOWS)
                && services.workflows()
                        .execution(owner.type(), owner.key())
                        .find()
                        .filter(info -> info.runId().equals(owner.run()))
                        .isPresent();
    }

    private void dismiss(String id) {
        if (!list().dismiss(id)) {
            throw new Rejection(404, "there is no entry '" + Names.shown(id, 80) + "': list them for their ids");
        }
    }
}

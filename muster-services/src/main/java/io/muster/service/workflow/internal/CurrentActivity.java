package io.muster.service.workflow.internal;

import io.muster.scope.ThreadScope;
import io.muster.service.workflow.ActivityContext;
import java.sql.Connection;
import java.util.Optional;

/** An activity context that describes the attempt of the calling thread. */
public final class CurrentActivity implements ActivityContext {
    /** The only instance. */
    public static final ActivityContext INSTANCE = new CurrentActivity();

    private static final ThreadScope<ActivityContext> CURRENT = new ThreadScope<>();

    private CurrentActivity() {}

    /** Returns the binding under which the code of an attempt runs. */
    static ScopedValue.Carrier of(ActivityContext attempt) {
        return CURRENT.where(attempt);
    }

    private static ActivityContext current() {
        ActivityContext attempt = CURRENT.current();
        if (attempt == null) {
            throw Refusals.misuse("this thread runs no activity: use ActivityContext only in an activity that a"
                    + " workflow has called, and on its own thread");
        }
        return attempt;
    }

    @Override
    public String key() {
        return current().key();
    }

    @Override
    public int attempt() {
        return current().attempt();
    }

    @Override
    public long token() {
        return current().token();
    }

    @Override
    public String workflowKey() {
        return current().workflowKey();
    }

    @Override
    public Optional<String> cause() {
        return current().cause();
    }

    @Override
    public Connection connection() {
        return current().connection();
    }

    @Override
    public void heartbeat(Object progress) {
        current().heartbeat(progress);
    }

    @Override
    public <T> Optional<T> checkpoint(Class<T> type) {
        return current().checkpoint(type);
    }
}

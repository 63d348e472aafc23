package io.muster.service.workflow.internal;

import io.muster.service.workflow.ActivityContext;
import java.sql.Connection;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An activity context that describes the attempt of the calling thread. */
public final class CurrentActivity implements ActivityContext {
    /** The only instance. */
    public static final ActivityContext INSTANCE = new CurrentActivity();

    private static final ThreadLocal<@Nullable ActivityContext> CURRENT = new ThreadLocal<>();

    private CurrentActivity() {}

    static void set(@Nullable ActivityContext context) {
        CURRENT.set(context);
    }

    private static ActivityContext current() {
        ActivityContext context = CURRENT.get();
        if (context == null) {
            throw Refusals.misuse("this thread runs no activity: use ActivityContext only in an activity that a"
                    + " workflow has called, and on its own thread");
        }
        return context;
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

package io.muster.service.outbox.internal;

import io.muster.Outcome;
import io.muster.options.OptionScope;
import io.muster.options.RequestWrites;
import io.muster.service.entity.EntityRef;
import io.muster.service.entity.internal.StoredTell;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Names;
import io.muster.service.internal.RequestKey;
import io.muster.service.internal.WorkflowThread;
import io.muster.service.job.JobMethod;
import io.muster.service.job.JobType;
import io.muster.service.outbox.OutboxWriter;
import io.muster.service.topic.DurableTopic;
import io.muster.service.work.internal.WorkflowModule;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowExecution;
import io.muster.service.workflow.internal.Starts;
import io.muster.service.workflow.internal.WorkflowType;
import org.jspecify.annotations.Nullable;

/** Implements {@link OutboxWriter}: it checks and encodes each call on the caller's thread, without a quorum. */
abstract class EncodingWriter implements OutboxWriter {
    private final Clients clients;

    EncodingWriter(Clients clients) {
        this.clients = clients;
    }

    /** Inserts a row in the caller's transaction. */
    abstract void write(RowAction effect);

    private WorkflowModule workflows() {
        WorkflowThread.forbid("the outbox");
        return clients.workflows().get();
    }

    /**
     * Inserts a row. A repeated request inserts another one, so only the key of the effect itself can make that safe.
     * Whether the caller's transaction commits stays unknown.
     */
    private void insert(RowAction action, boolean hasOwnKey, String effect) {
        if (hasOwnKey) {
            write(action);
        } else {
            RequestKey.refuse("the outbox row of " + effect);
            write(action);
            RequestWrites.track(OptionScope.current()).accept(Outcome.UNKNOWN);
        }
    }

    private Starts starts() {
        return workflows().workflows().starts();
    }

    @Override
    public <I extends @Nullable Object> void start(
            Class<? extends WorkflowCode<I, ?>> type, String key, I input, StartOptions options) {
        WorkflowType workflow = workflows().catalog().require(type);
        insert(
                new RowAction.Start(Names.check("workflow execution", key), starts().prepare(workflow, input, options)),
                !Starts.replaces(options.ifClosed()),
                "a start that replaces an execution");
    }

    @Override
    public <B, A extends @Nullable Object> String enqueue(JobMethod<B, A> method, A argument) {
        return enqueue(workflows().jobs().<B, A>of(method), null, argument, StartOptions.DEFAULT);
    }

    @Override
    public <A extends @Nullable Object> String enqueue(
            JobType<A> job, @Nullable String key, A argument, StartOptions options) {
        String name = key == null ? starts().newKey() : Names.check("job", key);
        insert(
                new RowAction.Start(name, starts().prepare(workflows().jobs().typeOf(job), key, argument, options)),
                key != null && !Starts.replaces(options.ifClosed()),
                "a job without a key, or one that replaces another");
        return name;
    }

    @Override
    public void signal(WorkflowExecution execution, String name, Object value) {
        Bytes encoded = workflows().workflows().encodeSignal(name, value, null);
        insert(new RowAction.Signal(execution.type(), execution.key(), name, encoded), false, "a signal");
    }

    @Override
    public <T> void tell(EntityRef<T> entity, EntityRef.Tell<T> tell) {
        WorkflowThread.forbid("the outbox");
        StoredTell stored = StoredTell.of(entity, tell);
        insert(new RowAction.Tell(stored), stored.key() != null, "a tell without a key");
    }

    @Override
    public <T> void publish(DurableTopic<T> topic, T message) {
        WorkflowThread.forbid("the outbox");
        insert(new RowAction.Publish(clients.topics().get().prepare(topic, message)), false, "a message");
    }
}

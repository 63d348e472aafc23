package io.muster.apply;

import io.muster.ApplyContext;
import io.muster.CommandId;
import java.time.Instant;
import java.util.UUID;
import java.util.random.RandomGenerator;

/** A context that passes every call to another one. Subclasses intercept the notices that a command publishes. */
public abstract class ForwardingApplyContext implements ApplyContext {
    private final ApplyContext context;

    /** Creates a context that forwards to the given one. */
    protected ForwardingApplyContext(ApplyContext context) {
        this.context = context;
    }

    @Override
    public void publish(Object notice) {
        context.publish(notice);
    }

    @Override
    public long index() {
        return context.index();
    }

    @Override
    public long term() {
        return context.term();
    }

    @Override
    public String group() {
        return context.group();
    }

    @Override
    public Instant time() {
        return context.time();
    }

    @Override
    public CommandId commandId() {
        return context.commandId();
    }

    @Override
    public RandomGenerator random() {
        return context.random();
    }

    @Override
    public UUID nextUuid() {
        return context.nextUuid();
    }
}

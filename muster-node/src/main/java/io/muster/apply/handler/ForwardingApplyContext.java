package io.muster.apply.handler;

import io.muster.ApplyContext;
import io.muster.CommandId;
import java.time.Instant;
import java.util.UUID;
import java.util.random.RandomGenerator;

/** A context that passes every call to another one. A subclass may intercept the published notices. */
public abstract class ForwardingApplyContext implements ApplyContext {
    /** Returns the context that gets the next call. */
    protected abstract ApplyContext context();

    @Override
    public void publish(Object notice) {
        context().publish(notice);
    }

    @Override
    public long index() {
        return context().index();
    }

    @Override
    public long term() {
        return context().term();
    }

    @Override
    public String group() {
        return context().group();
    }

    @Override
    public Instant time() {
        return context().time();
    }

    @Override
    public CommandId commandId() {
        return context().commandId();
    }

    @Override
    public RandomGenerator random() {
        return context().random();
    }

    @Override
    public UUID nextUuid() {
        return context().nextUuid();
    }
}

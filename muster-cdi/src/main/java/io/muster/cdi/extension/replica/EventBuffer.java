package io.muster.cdi.extension.replica;

import io.muster.ApplyContext;
import io.muster.CommandId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.random.RandomGenerator;

/** The context of one write. It holds back published events, because a rollback discards them. */
final class EventBuffer implements ApplyContext {
    private final ApplyContext context;
    private List<Object> events = List.of();

    EventBuffer(ApplyContext context) {
        this.context = context;
    }

    @Override
    public void publish(Object event) {
        Objects.requireNonNull(event, "event");
        if (events.isEmpty()) {
            events = new ArrayList<>(2);
        }
        events.add(event);
    }

    /** Passes the events on to the group's subscribers and to the CDI observers. */
    void release(EventQueue observers) {
        for (int i = 0; i < events.size(); i++) {
            context.publish(events.get(i));
            observers.add(context.index(), context.term(), events.get(i));
        }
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

package io.muster.cdi.extension.replica;

import io.muster.ApplyContext;
import io.muster.apply.handler.ForwardingApplyContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The context of one write. It holds back published events, because a rollback discards them. */
final class EventBuffer extends ForwardingApplyContext {
    private final ApplyContext context;
    private List<Object> events = List.of();

    EventBuffer(ApplyContext context) {
        this.context = context;
    }

    @Override
    protected ApplyContext context() {
        return context;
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
            super.publish(events.get(i));
            observers.add(index(), term(), events.get(i));
        }
    }
}

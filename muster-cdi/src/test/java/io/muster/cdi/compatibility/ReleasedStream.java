package io.muster.cdi.compatibility;

import io.muster.ApplyContext;
import io.muster.cdi.ChangeStream;
import io.muster.cdi.Container;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.service.topic.DurableTopic;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.nio.file.Path;
import java.util.Map;

/** The application whose archived change stream has events that still wait for a full topic. */
final class ReleasedStream {
    static final int EVENTS = 20;

    private ReleasedStream() {}

    public record Sold(long number) {}

    @Replicated
    @ChangeStream(topic = "sales", events = Sold.class)
    public static class Till {
        private long count;

        @Write
        public void sell(ApplyContext context) {
            context.publish(new Sold(++count));
        }
    }

    @Dependent
    static class Reader {
        @Inject
        @Named("sales")
        DurableTopic<Sold> sales;
    }

    static Container start(Path root) {
        return Container.with(
                Map.of(
                        "muster.data.dir", root.resolve("stream").toString(),
                        "muster.log.segment-size", "1MiB",
                        "muster.limits.command-size", "64KiB"),
                Till.class,
                Reader.class);
    }
}

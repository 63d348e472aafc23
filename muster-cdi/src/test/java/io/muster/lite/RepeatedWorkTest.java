package io.muster.lite;

import static io.muster.lite.StrictnessTest.heads;
import static io.muster.lite.StrictnessTest.messages;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.cdi.Activity;
import io.muster.cdi.CallOptions;
import io.muster.cdi.Job;
import io.muster.cdi.Replicated;
import io.muster.cdi.TopicConsumer;
import io.muster.service.job.Jobs;
import io.muster.service.topic.TopicMessage;
import io.muster.service.workflow.ActivityContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The deployment refuses a write without a key in work that Muster repeats, and accepts each remedy. */
@Tag("slow")
class RepeatedWorkTest {
    @ApplicationScoped
    public static class Sales {
        private final Set<String> marked = new TreeSet<>();
        private long offset;

        @Job
        @Replicated
        public void sell(String item) {
            offset++;
        }

        @Replicated
        public boolean mark(String item) {
            return marked.add(item);
        }

        @Replicated
        public void count(long at, String item) {
            offset = Math.max(offset, at);
        }
    }

    @ApplicationScoped
    public static class Wrong {
        @Inject
        Sales sales;

        @Job(retries = 3)
        public void job(String item) {
            sales.sell(item);
        }

        @Activity(retries = 3)
        public void dropsTheResult(String item) {
            mark(item);
        }

        private boolean mark(String item) {
            return sales.mark(item);
        }

        @Job(retries = 3)
        public void onlyATimeout(String item) {
            CallOptions.within(Duration.ofSeconds(1)).run(() -> sales.sell(item));
        }

        @Job(retries = 3)
        public void byReference(List<String> items) {
            items.forEach(sales::mark);
        }

        @TopicConsumer(topic = "sales")
        public void logsTheOffset(TopicMessage<String> message) {
            System.out.println(message.offset());
            sales.sell(message.value());
        }
    }

    @ApplicationScoped
    public static class Right {
        @Inject
        Sales sales;

        @Inject
        Jobs jobs;

        @Inject
        ActivityContext step;

        @Job
        public void once(String item) {
            sales.sell(item);
        }

        @Job(retries = 3)
        public void keyed(List<String> items) {
            for (String item : items) {
                CallOptions.key(step.key() + "/" + item).run(() -> sales.sell(item));
            }
        }

        @Job(retries = 3)
        public void timed(String item) {
            long now = System.currentTimeMillis();
            CallOptions.key(step.key()).ignoringArguments().run(() -> sales.count(now, item));
        }

        @Job(retries = 3)
        public void viaHelper(String item) {
            options().run(() -> sales.sell(item));
        }

        private CallOptions options() {
            return CallOptions.key(step.key());
        }

        @Job(retries = 3)
        public void harmless(String item) {
            CallOptions.withoutKey().run(() -> sales.sell(item));
        }

        @Job(retries = 3)
        public void marksThenMails(String item) {
            boolean first = sales.mark(item);
            if (first) {
                System.out.println(item);
            }
        }

        @Job(retries = 3)
        public void enqueues(String item) {
            jobs.enqueue(Sales::sell, item);
        }

        @TopicConsumer(topic = "sales")
        public void passesTheOffset(TopicMessage<String> message) {
            long offset = message.offset();
            sales.count(offset, message.value());
            sales.count(message.offset(), message.value());
        }

        @TopicConsumer(topic = "sales")
        public void keyedByOffset(TopicMessage<String> message) {
            CallOptions.key("Right.keyedByOffset/" + message.offset()).run(() -> sales.sell(message.value()));
        }

        @TopicConsumer(topic = "news", durable = false)
        public void atMostOnce(String item) {
            sales.sell(item);
        }
    }

    @Test
    void aWriteWithoutAKeyIsRefused() {
        assertEquals(
                Stream.of("byReference", "dropsTheResult", "job", "logsTheOffset", "onlyATimeout")
                        .map(method -> "warning MUSTER-1143 Wrong." + method)
                        .toList(),
                heads("warn", Sales.class, Wrong.class).stream().sorted().toList());
    }

    @Test
    void eachRemedyDeploys() {
        assertEquals(List.of(), messages("error", Sales.class, Right.class));
    }

    @ApplicationScoped
    public static class Retried {
        private int count;

        @Job(retries = 3)
        @Replicated
        public int add() {
            return ++count;
        }
    }

    @Test
    void aJobThatIsAWriteTakesNoRetries() {
        assertEquals(List.of("error MUSTER-1677 Retried.add"), heads("error", Retried.class));
    }
}

package io.muster.example;

import io.muster.service.topic.ProducerOptions;
import io.muster.service.topic.SubscriberOptions;
import io.muster.service.topic.TopicProducer;
import io.muster.service.topic.TopicReceiver;
import io.muster.service.topic.TransientTopic;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.time.Duration;

/** REST routes for a stream: a POST on one node waits for a GET on any node, and hands its body over. */
@ApplicationScoped
@Path("/ticker")
@Produces(MediaType.TEXT_PLAIN)
public class Ticker {
    private static final Duration WAIT = Duration.ofSeconds(10);

    private final TransientTopic<String> topic;
    private final TopicProducer<String> producer;

    /** Opens this node's producer, which Muster closes when the node stops. */
    @Inject
    public Ticker(@Named("ticker") TransientTopic<String> topic) {
        this.topic = topic;
        this.producer = topic.producer(ProducerOptions.DEFAULT);
    }

    /** Sends the body to all that wait for a line. */
    @POST
    public void send(String line) throws InterruptedException {
        producer.send(line, WAIT);
    }

    /** Returns the next line, or nothing after ten seconds. */
    @GET
    public String next() throws InterruptedException {
        try (TopicReceiver<String> receiver = topic.receiver(SubscriberOptions.DEFAULT)) {
            return receiver.receive(WAIT).orElse("");
        }
    }
}

package io.muster.example;

import io.muster.cdi.TopicConsumer;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.TopicMessage;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import java.lang.System.Logger.Level;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** REST routes for a durable topic, and a consumer that logs each of its messages on one node. */
@ApplicationScoped
@Path("/announcements")
@Produces(MediaType.TEXT_PLAIN)
public class Announcements {
    private static final int PAGE = 100;

    private final DurableTopic<String> topic;

    /** Creates the resource with the injected topic. */
    @Inject
    public Announcements(@Named("announcements") DurableTopic<String> topic) {
        this.topic = topic;
    }

    /** Publishes the body, and returns its offset. */
    @POST
    public String publish(String text) {
        return topic.publish(text) + "\n";
    }

    /** Returns a page of messages, one on each line after its offset. */
    @GET
    public String read(@QueryParam("from") @Nullable String from) {
        return topic.read(Rest.parameter("from", from, 0, Long.MAX_VALUE), PAGE).stream()
                .map(message -> line(message) + "\n")
                .collect(Collectors.joining());
    }

    @TopicConsumer(topic = "announcements", name = "log")
    void log(TopicMessage<String> message) {
        System.getLogger(Announcements.class.getName()).log(Level.INFO, "announcement " + line(message));
    }

    private static String line(TopicMessage<String> message) {
        return message.offset() + " " + message.value().replaceAll("\\p{Cntrl}", " ");
    }
}

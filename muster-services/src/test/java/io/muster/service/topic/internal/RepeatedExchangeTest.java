package io.muster.service.topic.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RepeatedExchangeTest {
    private static ChannelExchange.Credit exchange(
            ServiceCluster cluster, MessageType<Integer> type, List<ChannelExchange.Part> parts) {
        byte[] body =
                ChannelExchange.QUESTION.request().encode(new ChannelExchange("n1", 1, "prices", type.name(), parts));
        byte[] response = cluster.sim()
                .await(cluster.sim()
                        .node("n1")
                        .requests()
                        .send("n2", "muster-topics-channels", body, Duration.ofSeconds(1)));
        return ChannelExchange.QUESTION.response().decode(response).all().getFirst();
    }

    @Test
    void aRepeatedExchangeDeliversNothingTwice() {
        try (ServiceCluster cluster = new ServiceCluster(1, Map.of(), services -> {}, Service.TOPICS)) {
            cluster.sim().runFor(Duration.ofSeconds(2));
            List<Integer> got = new ArrayList<>();
            cluster.on("n2").topics().transientTopic("prices", Integer.class).subscribe(got::add);
            MessageType<Integer> type = MessageType.of(Integer.class);
            long subscriber = exchange(cluster, type, List.of()).subscriber();
            for (int last : List.of(2, 3, 2)) {
                var items = IntStream.rangeClosed(1, last)
                        .mapToObj(i -> new ChannelExchange.Item(i, type.encode(i)))
                        .toList();
                exchange(cluster, type, List.of(new ChannelExchange.Part(subscriber, 1, false, items, null)));
            }
            assertEquals(3, exchange(cluster, type, List.of()).accepted());
            assertEquals(List.of(1, 2, 3), got);
        }
    }
}

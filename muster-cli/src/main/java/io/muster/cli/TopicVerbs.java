package io.muster.cli;

import io.muster.service.internal.operations.Operation;
import io.muster.service.internal.operations.OperationSender;
import io.muster.service.topic.TopicStatus;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The verb {@code topics}. */
@Command(
        name = "topics",
        description = "Lists the consumers of durable topics, or skips a message that one cannot handle.")
final class TopicVerbs implements Runnable {
    private final CommonOptions cli;

    /** The position of one consumer. */
    public record Row(String topic, String consumer, long offset, long lag) {}

    TopicVerbs(CommonOptions cli) {
        this.cli = cli;
    }

    private OperationSender sender() {
        return cli.client().unwrap(OperationSender.class);
    }

    private List<Row> rows() {
        return sender().list(TopicStatus.class, Operation.TOPICS.with()).stream()
                .flatMap(topic -> topic.consumers().stream()
                        .map(each -> new Row(topic.name(), each.consumer(), each.offset(), each.lag())))
                .toList();
    }

    @Override
    public void run() {
        cli.output.table(rows(), "topic", "consumer", "offset", "lag");
    }

    /** Takes the offset, so that a repeated command skips no second message. */
    @Command(name = "skip", description = "Skips the message at which a consumer stands.")
    void skip(
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "CONSUMER") String consumer,
            @Parameters(paramLabel = "OFFSET") long offset) {
        Row row = rows().stream()
                .filter(each -> each.topic.equals(topic) && each.consumer.equals(consumer))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "topic '" + topic + "' has no consumer '" + consumer + "': see 'muster topics'"));
        if (offset > row.offset || offset >= row.offset + row.lag) {
            throw new IllegalArgumentException(consumer + " stands at offset " + row.offset + " with " + row.lag
                    + " messages before it: only the first can be skipped");
        }
        cli.output.change(consumer + " is past offset " + offset, () -> {
            if (offset == row.offset) {
                sender().run(Operation.TOPICS_SEEK.with(topic, consumer, offset + 1));
            }
        });
    }

    @Command(name = "seek", description = "Sets the offset of the next message that a consumer gets.")
    void seek(
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "CONSUMER") String consumer,
            @Parameters(paramLabel = "OFFSET") long offset) {
        cli.output.change(
                consumer + " is moved", () -> sender().run(Operation.TOPICS_SEEK.with(topic, consumer, offset)));
    }

    @Command(name = "delete-consumer", description = "Deletes the checkpoint of a consumer.")
    void deleteConsumer(
            @Parameters(paramLabel = "TOPIC") String topic, @Parameters(paramLabel = "CONSUMER") String consumer) {
        cli.output.change(
                consumer + " is deleted", () -> sender().run(Operation.TOPICS_DELETE_CONSUMER.with(topic, consumer)));
    }
}

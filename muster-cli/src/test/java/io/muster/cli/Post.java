package io.muster.cli;

import io.muster.service.Services;
import io.muster.service.job.JobOptions;
import io.muster.service.workflow.ActivityOptions;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A mail job in the queue {@code mail}, with a server that a test can break. */
final class Post {
    static final String TYPE = "job:Post.send";

    final List<String> sent = new CopyOnWriteArrayList<>();
    volatile boolean serverWorks = true;

    public record Letter(String to, int pages) {}

    static Post on(Services services) {
        Post post = new Post();
        services.jobs()
                .register(
                        post,
                        "send",
                        JobOptions.DEFAULT.withAttempts(
                                ActivityOptions.DEFAULT.withRetries(0).withQueue("mail")));
        return post;
    }

    void send(Letter letter) {
        if (!serverWorks) {
            throw new IllegalStateException("no server for " + letter.to());
        }
        sent.add(letter.to());
    }

    static String letter(String to) {
        return "{\"to\":\"" + to + "\",\"pages\":1}";
    }
}

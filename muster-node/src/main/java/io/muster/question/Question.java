package io.muster.question;

import io.muster.Requests;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * A request topic with the types of its question and its answer. The caller chooses the members and the wait, and
 * decides what a missing answer means. No method of this class blocks.
 *
 * @param <Q> the type of the question
 * @param <A> the type of the answer
 */
public record Question<Q, A>(String topic, Body<Q> request, Body<A> response) {
    /** Makes a node answer on the thread that delivers the question. The handler must not block. */
    public void serve(Requests requests, Function<Q, A> handler) {
        serveAsync(requests, question -> CompletableFuture.completedFuture(handler.apply(question)));
    }

    /** Makes a node answer on a thread of {@code executor}. */
    public void serve(Requests requests, Executor executor, Function<Q, A> handler) {
        serveAsync(requests, question -> CompletableFuture.supplyAsync(() -> handler.apply(question), executor));
    }

    /** Makes a node answer when the handler's future completes. The handler must not block. */
    public void serveAsync(Requests requests, Function<Q, CompletableFuture<A>> handler) {
        requests.serve(topic, body -> handler.apply(request.decode(body)).thenApply(response::encode));
    }

    /** Sends a question to a member, which may be this node. */
    public Asked<A> ask(Requests requests, String member, Q question, Duration timeout) {
        return send(requests, member, request.encode(question), timeout);
    }

    /** Sends a question to several members at once. The result has their ids in the given order. */
    public SequencedMap<String, Asked<A>> askAll(
            Requests requests, Collection<String> members, Q question, Duration timeout) {
        byte[] body = request.encode(question);
        SequencedMap<String, Asked<A>> asked = new LinkedHashMap<>();
        members.forEach(member -> asked.put(member, send(requests, member, body, timeout)));
        return asked;
    }

    private Asked<A> send(Requests requests, String member, byte[] body, Duration timeout) {
        return new Asked<>(member, requests.send(member, topic, body, timeout), response);
    }
}

package io.muster.node.request;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.RequestException;
import io.muster.RequestException.Reason;
import io.muster.Requests;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.WithCluster;
import io.muster.question.Asked;
import io.muster.question.Body;
import io.muster.question.Empty;
import io.muster.question.Question;
import io.muster.question.Replies;
import io.muster.question.Reply;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class QuestionTest extends WithCluster {
    private static final Question<String, Long> LENGTH = new Question<>("length", Body.TEXT, Body.LONG);

    public record Stock(String item, int count) {}

    private Requests at(int i) {
        return cluster.get(i).node().requests();
    }

    private void start(int count) {
        cluster = Cluster.started(directory, count);
        for (int i = 1; i <= count; i++) {
            String member = "n" + i;
            Await.until("the lane is up", () -> await(ask(member)) instanceof Reply.NotServed<?>);
        }
    }

    private Asked<Long> ask(String member) {
        return LENGTH.ask(at(0), member, "four", Cluster.TIMEOUT);
    }

    private <A> Reply<A> await(Asked<A> asked) {
        try {
            return asked.await(cluster.get(0).node().host(), Cluster.TIMEOUT);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void eachMemberHasItsOwnReplyInTheOrderOfTheQuestion() {
        start(3);
        LENGTH.serve(at(0), text -> (long) text.length());
        LENGTH.serve(at(2), Thread::startVirtualThread, text -> 10L * text.length());

        SequencedMap<String, Reply<Long>> byMember = new LinkedHashMap<>();
        LENGTH.askAll(at(0), List.of("n9", "n3", "n2", "n1"), "four", Cluster.TIMEOUT)
                .forEach((member, asked) -> byMember.put(member, await(asked)));

        Replies<Long> replies = new Replies<>(byMember);
        assertEquals(
                List.of(Map.entry("n3", 40L), Map.entry("n1", 4L)),
                List.copyOf(replies.answers().entrySet()));
        assertEquals(List.of("n2", "n9"), replies.unanswered());
        assertInstanceOf(Reply.NotServed.class, byMember.get("n2"));
        assertTrue(byMember.get("n9").isSilent(Reason.UNREACHABLE));
        assertEquals(
                Reason.NOT_SERVED,
                assertThrows(RequestException.class, byMember.get("n2")::orThrow)
                        .reason());
    }

    @Test
    void aMemberIsSilentUntilItsAnswerArrives() throws Exception {
        start(2);
        CompletableFuture<Long> answer = new CompletableFuture<>();
        LENGTH.serveAsync(at(1), _ -> answer);
        Asked<Long> asked = ask("n2");
        CompletableFuture<Long> heard = new CompletableFuture<>();
        asked.onAnswer(heard::complete);

        assertTrue(
                asked.await(cluster.get(0).node().host(), Duration.ofMillis(20)).isSilent(Reason.NO_RESPONSE));
        assertFalse(asked.isDone());

        answer.complete(7L);
        assertEquals(7L, await(asked).orThrow());
        assertEquals(7L, heard.get(Cluster.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
    }

    @Test
    void aFailedHandlerAndAnUnreadableAnswerCountAsSilence() throws Exception {
        start(2);
        LENGTH.serve(at(0), _ -> {
            throw new IllegalStateException("out of stock");
        });
        new Question<>(LENGTH.topic(), Body.TEXT, Body.FLAG).serve(at(1), _ -> true);

        Reply<Long> failed = ask("n1").later().get(Cluster.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        assertTrue(failed.isSilent(Reason.HANDLER_FAILED));
        assertTrue(assertThrows(RequestException.class, failed::orThrow)
                .getMessage()
                .endsWith("out of stock"));
        assertTrue(await(ask("n2")).isSilent(Reason.HANDLER_FAILED));
    }

    @Test
    void theBodiesHaveTheBytesThatEarlierReleasesExchange() {
        assertBytes(Body.EMPTY, Empty.VALUE, new byte[0]);
        assertBytes(Body.FLAG, false, new byte[0]);
        assertBytes(Body.FLAG, true, new byte[] {0});
        assertBytes(Body.TEXT, "\u00e9", new byte[] {(byte) 0xC3, (byte) 0xA9});
        assertBytes(Body.LONG, 258L, new byte[] {0, 0, 0, 0, 0, 0, 1, 2});
        assertBytes(
                Body.json(Stock.class),
                new Stock("nut", 2),
                "{\"item\":\"nut\",\"count\":2}".getBytes(StandardCharsets.UTF_8));
    }

    private static <T> void assertBytes(Body<T> body, T value, byte[] bytes) {
        assertArrayEquals(bytes, body.encode(value));
        assertEquals(value, body.decode(bytes));
    }
}

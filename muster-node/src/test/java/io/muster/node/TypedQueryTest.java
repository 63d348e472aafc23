package io.muster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.muster.ApplicationFailedException;
import io.muster.ApplyContext;
import io.muster.Consistency;
import io.muster.Group;
import io.muster.LargeMap;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.ServiceException;
import io.muster.StateMachine;
import io.muster.node.fixture.Cluster;
import io.muster.read.ClientSession;
import io.muster.read.ReadOptions;
import io.muster.spi.QueryHandler;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The typed queries of a plain state machine, on a member and from a client. */
class TypedQueryTest {
    private static final Duration TIMEOUT = Timeouts.seconds(30);
    private static final ReadOptions LINEARIZABLE = ReadOptions.of(Consistency.LINEARIZABLE, TIMEOUT);
    private static final String PAGE = "x".repeat(10_000);

    private final int port = Cluster.freePort();
    private final List<MusterNode> nodes = new ArrayList<>();

    @TempDir
    Path directory;

    sealed interface Query {}

    record Page(int number) implements Query {}

    record Notes() implements Query {}

    record Crash() implements Query {}

    record PageOfEdition(int number, String edition) {}

    /** A command adds a number of pages, which all have one text and so take little heap. */
    static class Pages implements StateMachine<Integer, Integer> {
        final LargeMap<Integer, String> pages = new LargeMap<>();
        final List<String> notes = new ArrayList<>();

        @Override
        public Integer apply(Integer count, ApplyContext context) {
            for (int i = 0; i < count; i++) {
                pages.put(pages.size(), PAGE);
            }
            notes.add("added " + count);
            return pages.size();
        }
    }

    static final class Book extends Pages implements QueryHandler<Query, List<String>> {
        @Override
        public List<String> query(Query query) throws IOException {
            return switch (query) {
                case Page(int number) when number >= pages.size() -> throw new IOException("no page " + number);
                case Page(int number) -> List.of(pages.get(number).substring(0, 3));
                case Notes all -> notes;
                case Crash crash -> throw new StackOverflowError("too deep");
            };
        }
    }

    static final class OldBook extends Pages implements QueryHandler<Page, String> {
        @Override
        public String query(Page page) {
            return "any edition";
        }
    }

    static final class NewBook extends Pages implements QueryHandler<PageOfEdition, String> {
        @Override
        public String query(PageOfEdition page) {
            return page.edition() + " of " + pages.size();
        }
    }

    static final class Index extends Pages implements QueryHandler<Notes, SortedMap<Integer, String>> {
        @Override
        public SortedMap<Integer, String> query(Notes all) {
            SortedMap<Integer, String> lastFirst = new TreeMap<>(Comparator.reverseOrder());
            lastFirst.putAll(pages);
            return lastFirst;
        }
    }

    static final class Search extends Pages implements QueryHandler<String, SortedSet<String>> {
        @Override
        public SortedSet<String> query(String text) throws Exception {
            if (text.isEmpty()) {
                throw new IOException("no text");
            }
            return new TreeSet<>(Comparator.comparingInt(String::length));
        }
    }

    private Group start(MusterNode.Builder builder, Pages machine) {
        nodes.add(builder.preset(Preset.TESTING)
                .peers("n1=127.0.0.1:" + port)
                .group("default", machine)
                .start());
        return nodes.getLast().group("default");
    }

    private Group member(Pages machine) {
        return start(
                MusterNode.builder().nodeId("n1").host("127.0.0.1").port(port).dataDirectory(directory), machine);
    }

    private Group client(Pages machine) {
        return start(MusterNode.builder().property("muster.role", "client"), machine);
    }

    @AfterEach
    void stop() {
        nodes.reversed().forEach(MusterNode::close);
    }

    @Test
    void aMemberAndAClientGetTheSameAnswersAndExceptions() {
        Group member = member(new Book());
        member.write(1, TIMEOUT);
        for (Group group : List.of(member, client(new Book()))) {
            List<String> notes = group.query(LINEARIZABLE, new Notes());
            notes.clear();
            assertEquals(List.of("added 1"), group.query(LINEARIZABLE, new Notes()), "the answer is a copy");
            assertEquals(
                    "no page 7",
                    assertThrows(IOException.class, () -> group.query(LINEARIZABLE, new Page(7)))
                            .getMessage());
            String crash = assertThrows(Throwable.class, () -> group.query(LINEARIZABLE, new Crash()))
                    .getMessage();
            assertTrue(crash.contains("too deep"), crash);
            assertThrows(IllegalArgumentException.class, () -> group.query(LINEARIZABLE, "a page"));
            ClientSession session = ClientSession.begin();
            assertEquals(List.of("xxx"), group.in(session).query(LINEARIZABLE, new Page(0)));
            assertTrue(session.index("default") > 0);
        }
    }

    @Test
    void aFailedQueryNamesItsCause() {
        Group member = member(new Search());
        member.write(600, TIMEOUT);
        Group client = client(new Search());
        String large = assertThrows(ServiceException.class, () -> client.query(LINEARIZABLE, "x".repeat(2 << 20)))
                .getMessage();
        assertTrue(large.contains("the query has 2097157 bytes") && !large.contains("lambda"), large);
        String thrown = assertThrows(IOException.class, () -> client.query(LINEARIZABLE, ""))
                .getMessage();
        assertEquals("no text", thrown);
        String answer = assertThrows(ApplicationFailedException.class, () -> member.query(LINEARIZABLE, "a"))
                .getMessage();
        assertTrue(answer.contains("would lose its order") && !answer.contains("applied"), answer);
    }

    @Test
    void aQueryFromAClientCostsTheSameWithOneAndWithAHundredMegabytes() {
        member(new Book());
        Book copy = new Book();
        Group client = client(copy);
        client.write(100, TIMEOUT);
        long small = bytesOfAQuery(client);
        client.write(9_900, TIMEOUT);
        long large = bytesOfAQuery(client);
        assertTrue(large < 1.5 * small, small + " and " + large + " bytes");
        assertEquals(0, copy.pages.size(), "the client has loaded no copy");
        String refusal = assertThrows(ServiceException.class, () -> client.read(LINEARIZABLE, copy.pages::size))
                .getMessage();
        assertTrue(refusal.contains("QueryHandler"), refusal);
    }

    /** Returns what both nodes allocate for a query in the best of some rounds, because other work only adds. */
    private static long bytesOfAQuery(Group group) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int round = 0; round < 100; round++) {
            long before = threads.getTotalThreadAllocatedBytes();
            for (int i = 0; i < 5; i++) {
                assertEquals(List.of("xxx"), group.query(LINEARIZABLE, new Page(i)));
            }
            least = Math.min(least, (threads.getTotalThreadAllocatedBytes() - before) / 5);
        }
        return least;
    }

    @Test
    void aQueryThatTheMemberKnowsOnlyInPartRunsOnACopy() {
        member(new OldBook()).write(2, TIMEOUT);
        assertEquals("second of 2", client(new NewBook()).query(LINEARIZABLE, new PageOfEdition(0, "second")));
    }

    @Test
    void aSortedAnswerKeepsItsOrder() {
        Group member = member(new Index());
        member.write(3, TIMEOUT);
        for (Group group : List.of(member, client(new Index()))) {
            SortedMap<Integer, String> answer = group.query(LINEARIZABLE, new Notes());
            assertEquals(List.of(2, 1, 0), List.copyOf(answer.keySet()));
        }
    }

    @Test
    void aStateMachineWithoutQueriesSaysHowToGetThem() {
        Group member = member(new Pages());
        String message = assertThrows(IllegalStateException.class, () -> member.query(LINEARIZABLE, new Notes()))
                .getMessage();
        assertTrue(message.contains("implement QueryHandler"), message);
    }
}

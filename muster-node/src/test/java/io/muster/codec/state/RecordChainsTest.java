package io.muster.codec.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.codec.Codecs;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Records and untyped values that writes nest ever deeper can be saved. */
class RecordChainsTest {
    private static final int LENGTH = 5_000;

    record Post(int number, Post parent) {
        Post {
            Objects.checkIndex(number, LENGTH);
        }
    }

    record Comment(int number, List<Comment> replies) {}

    sealed interface Entry {}

    record First() implements Entry {}

    record Next(Author author, Optional<Entry> earlier) implements Entry {}

    static final class Author {
        Entry latest;
    }

    static final class Forum {
        Post last;
        final Map<Integer, Post> posts = new HashMap<>();
        final List<Comment> comments = new ArrayList<>();
        Author author;
    }

    private static byte[] save(LiveState live) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Packer out = new Packer(bytes);
        out.readBack(true);
        live.write(out);
        out.flush();
        return bytes.toByteArray();
    }

    private static LiveState live(Object bean) {
        return ObjectState.find(new Codecs().forBeans(List.of(bean.getClass())), bean.getClass(), field -> true, "")
                .of(bean);
    }

    private static Forum restored(Consumer<Forum> writes) throws IOException {
        return restored(Forum::new, writes);
    }

    private static <T> T restored(Supplier<T> constructor, Consumer<T> writes) throws IOException {
        T bean = constructor.get();
        LiveState live = live(bean);
        writes.accept(bean);
        byte[] saved = save(live);
        ByteArrayOutputStream captured = new ByteArrayOutputStream();
        Frozen.of(live::write).write(captured);
        assertArrayEquals(saved, captured.toByteArray());
        T copy = constructor.get();
        LiveState target = live(copy);
        target.read(new Unpacker(new ByteArrayInputStream(saved)));
        assertArrayEquals(saved, save(target));
        return copy;
    }

    private static void post(Forum forum) {
        for (int i = 0; i < LENGTH; i++) {
            forum.last = new Post(i, forum.last);
            // The iteration meets the end of the chain first.
            forum.posts.put(LENGTH - i, forum.last);
        }
    }

    @Test
    void aChainOfParents() throws IOException {
        Forum copy = restored(RecordChainsTest::post);
        Post post = copy.last;
        for (int i = LENGTH - 1; i >= 0; i--, post = post.parent()) {
            assertEquals(i, post.number());
            assertEquals(i, copy.posts.get(LENGTH - i).number());
        }
        assertNull(post);
        assertSame(copy.posts.get(2), copy.posts.get(1).parent());
    }

    @Test
    @SuppressWarnings("JdkObsolete") // the class of the list must survive
    void repliesToRepliesKeepTheirLists() throws IOException {
        Forum copy = restored(forum -> {
            for (int i = 0; i < LENGTH; i++) {
                forum.comments.add(new Comment(i, new LinkedList<>()));
                if (i > 0) {
                    forum.comments.get(i - 1).replies().add(forum.comments.get(i));
                }
            }
        });
        for (int i = 1; i < LENGTH; i++) {
            assertEquals(LinkedList.class, copy.comments.get(i).replies().getClass());
            assertSame(copy.comments.get(i), copy.comments.get(i - 1).replies().getFirst());
        }
    }

    @Test
    void aSealedChainInACycle() throws IOException {
        Forum copy = restored(forum -> {
            forum.author = new Author();
            forum.author.latest = new First();
            for (int i = 0; i < LENGTH; i++) {
                forum.author.latest = new Next(forum.author, Optional.of(forum.author.latest));
            }
        });
        int count = 0;
        for (Entry at = copy.author.latest;
                at instanceof Next next;
                at = next.earlier().orElseThrow()) {
            assertSame(copy.author, next.author());
            count++;
        }
        assertEquals(LENGTH, count);
    }

    static final class Board {
        final Map<String, Object> document = new HashMap<>();
        Object nested;
        Map<String, Object> innermost;
    }

    private static void nest(Board board) {
        board.innermost = board.document;
        for (long i = 0; i < LENGTH; i++) {
            Map<String, Object> reply = new TreeMap<>(Map.of("number", i));
            board.innermost.put("replies", new ArrayList<>(List.of(reply)));
            board.innermost = reply;
            board.nested = board.nested == null ? "first" : List.of(board.nested);
        }
    }

    @Test
    void untypedValues() throws IOException {
        Board copy = restored(Board::new, RecordChainsTest::nest);
        Map<?, ?> at = copy.document;
        for (long i = 0; i < LENGTH; i++) {
            at = (Map<?, ?>) ((List<?>) at.get("replies")).getFirst();
            assertEquals(TreeMap.class, at.getClass());
            assertEquals(i, at.get("number"));
        }
        assertSame(copy.innermost, at);
        int depth = 1;
        for (Object inner = copy.nested; inner instanceof List<?> list; inner = list.getFirst()) {
            depth++;
        }
        assertEquals(LENGTH, depth);
    }

    @Test
    void aRollbackRefusesUntypedValuesAlsoAfterASnapshot() {
        Board board = new Board();
        LiveState live = live(board);
        nest(board);
        var _ = save(live);
        Packer out = new Packer(new ByteArrayOutputStream());
        assertThrows(
                NotEncodableException.class,
                () -> LiveState.forRollback(List.of(live)).write(live, out));
    }

    @Test
    void aCycleOfUntypedValuesIsRefused() {
        assertThrows(
                NotEncodableException.class,
                () -> restored(Board::new, board -> board.document.put("self", List.of(board.document))));
    }
}

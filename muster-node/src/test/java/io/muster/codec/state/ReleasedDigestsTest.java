package io.muster.codec.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.codec.Codecs;
import io.muster.codec.shape.Shape;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Pins which values are small, and the digest of a deep graph. Replicas of different versions compare both. */
class ReleasedDigestsTest {
    private final Codecs codecs = new Codecs(List.of()).forBeans(List.of(Holder.class));

    sealed interface Sum {}

    record Leaf(String text) implements Sum {}

    record Deep(Optional<AtomicReference<Sum>> next) implements Sum {}

    static final class Link {
        Link next;
    }

    static final class Holder {
        List<String> texts = List.of("x".repeat(100));
        List<Optional<Leaf>> optionals = List.of(Optional.of(new Leaf("a")));
        List<Optional<Leaf>> empties = List.of(Optional.empty());
        List<Sum> sums = List.of(new Leaf("a"));
        List<AtomicLong> numbers = List.of(new AtomicLong());
        List<AtomicReference<Leaf>> references = List.of(new AtomicReference<>(new Leaf("a")));
        List<int[]> arrays = List.of(new int[3]);
        List<Map<String, Link>> maps = List.of(Map.of("a", new Link()));
        List<Object> untyped = List.of(Map.of("a", List.of(1, "x".repeat(64))));
        List<Properties> properties = List.of(new Properties());
    }

    @Test
    void eachKindCountsAsReleased() {
        Holder holder = new Holder();
        holder.properties.getFirst().setProperty("a", "b");
        List<String> largest = new ArrayList<>();
        for (StateField field :
                ObjectState.find(codecs, Holder.class, each -> true, "").fields()) {
            Object element = ((List<?>) field.value(holder)).getFirst();
            int weight = IntStream.rangeClosed(1, 20)
                    .filter(each -> ValueCount.isSmall(
                            field.codec().shape(), Collections.nCopies((ValueCount.SMALL - 1) / each, element)))
                    .findFirst()
                    .orElseThrow();
            largest.add(field.names().current() + " " + weight);
        }
        assertEquals(
                "arrays 4, empties 2, maps 4, numbers 2, optionals 3, properties 1, references 4, sums 3, texts 4,"
                        + " untyped 7",
                String.join(", ", largest));
    }

    static final class Kinds {
        Map<String, List<Leaf>> plain;
        Map<Locale, String> locales;
        Map<String, Object> untyped;
        Properties properties;
        Sum deep;
        Link cyclic;
    }

    @Test
    void onlyAStateThatAReleasedVersionMayFailToHashGetsAnotherRevision() {
        Map.of("plain", 0, "locales", 4, "untyped", 4, "properties", 4, "deep", 4, "cyclic", 6)
                .forEach((name, revision) -> {
                    ObjectState state = ObjectState.find(
                            codecs, Kinds.class, field -> field.getName().equals(name), "");
                    assertEquals(revision, state.digestRevision(), name);
                });
    }

    @Test
    void theDepthCountsAsReleased() {
        Shape<Object> shape = codecs.of(Sum.class, "").shape();
        int levels = 0;
        for (Sum sum = new Leaf(""); ValueCount.isSmall(shape, sum); levels++) {
            sum = new Deep(Optional.of(new AtomicReference<>(sum)));
        }
        assertEquals(16, levels);
    }

    @Test
    void aChainOfObjectsIsHashedAsAGraphFromTheReleasedDepth() {
        List<Long> digests = new ArrayList<>();
        Link chain = null;
        for (int length = 1; length <= 65; length++) {
            Link first = new Link();
            first.next = chain;
            chain = first;
            digests.add(codecs.of(Link.class, "").digest(chain));
        }
        assertEquals(List.of(2894507425412059346L, 8119508356370804568L), digests.subList(63, 65));
    }
}

package io.muster.codec.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.codec.Codecs;
import io.muster.codec.ResultForm;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that random graphs keep their content and their references in arguments, results and snapshots. */
@Tag("slow")
class GraphPropertyTest {
    private static final int SEEDS = 60;

    private final Codecs codecs = new Codecs().forBeans(List.of(Site.class));
    private final ObjectState fields = ObjectState.find(codecs, Site.class, field -> true, "");
    private final TypeCodec<Object> results =
            codecs.result(ResultForm.of(Page.class, false), Site.class, "result", new ArrayList<>());

    interface Target {}

    static class Page implements Target {
        int id;
        Page parent;
        Target target;
        Optional<Page> next = Optional.empty();
        Page[] related = {};
        List<Page> children = new ArrayList<>();
        final Set<Page> visitors = new HashSet<>();
        final Map<Label, Page> byLabel = new HashMap<>();
    }

    static final class Draft extends Page {
        Page original;
    }

    record Anchor(Page page) implements Target {}

    /** Has no fitting constructor, and a hash code that depends on a link. */
    static final class Label implements Target {
        final List<Page> pages = new ArrayList<>();

        Label(Page first) {
            pages.add(first);
        }

        int id() {
            return pages.getFirst().id;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Label label && label.id() == id();
        }

        @Override
        public int hashCode() {
            return id();
        }
    }

    static final class Site {
        final Map<Integer, Page> byId = new TreeMap<>();
        final Collection<Page> all = byId.values();
        final Page home = new Page();
        Page last;
    }

    private static Site site(long seed, boolean subclasses) {
        Random random = new Random(seed);
        Site site = new Site();
        List<Page> pages = new ArrayList<>(List.of(site.home));
        for (int left = random.nextInt(seed % 10 == 0 ? 200 : 8); left >= 0; left--) {
            Page page = subclasses && random.nextInt(4) == 0 ? new Draft() : new Page();
            page.id = pages.size();
            page.parent = random.nextInt(9) == 0 ? site.home : pages.getLast();
            page.parent.children.add(page);
            pages.add(page);
        }
        Supplier<Page> any = () -> pages.get(random.nextInt(pages.size()));
        for (int left = random.nextInt(8 * pages.size()); left > 0; left--) {
            Page page = any.get();
            switch (random.nextInt(10)) {
                case 0 ->
                    page.target = List.of(any.get(), new Anchor(any.get()), new Label(any.get()))
                            .get(random.nextInt(3));
                case 1 -> page.next = Optional.of(any.get());
                case 2 -> page.related = new Page[] {any.get(), null};
                case 3 -> page.children = List.copyOf(page.children);
                case 4 -> page.byLabel.put(new Label(any.get()), any.get());
                case 5 -> site.byId.put(page.id, page);
                case 6 -> site.last = page;
                default -> page.visitors.add(any.get());
            }
            if (page instanceof Draft draft) {
                draft.original = any.get();
            }
        }
        return site;
    }

    /** Describes each reachable page by the ids that it refers to. A page that was duplicated has two lines. */
    private static List<String> describe(List<Page> roots) {
        Set<Page> seen = new HashSet<>();
        ArrayDeque<Page> open = new ArrayDeque<>();
        Function<Page, Integer> id = page -> {
            if (page != null && seen.add(page)) {
                open.add(page);
            }
            return page == null ? -1 : page.id;
        };
        List<String> lines =
                new ArrayList<>(List.of(roots.stream().map(id).toList().toString()));
        while (!open.isEmpty()) {
            Page page = open.remove();
            String target = switch (page.target) {
                case Anchor anchor -> "anchor " + id.apply(anchor.page());
                case Label label -> "label " + id.apply(label.pages.getFirst());
                case null, default -> "page " + id.apply((Page) page.target);
            };
            lines.add(List.of(
                            page.id,
                            id.apply(page.parent),
                            target,
                            page.next.map(id),
                            Stream.of(page.related).map(id).toList(),
                            page.children.stream().map(id).toList(),
                            page.visitors.stream().map(id).sorted().toList(),
                            page.byLabel.keySet().stream()
                                    .map(label ->
                                            id.apply(label.pages.getFirst()) + "=" + id.apply(page.byLabel.get(label)))
                                    .sorted()
                                    .toList(),
                            page instanceof Draft draft ? id.apply(draft.original) : "")
                    .toString());
        }
        return lines.stream().sorted().toList();
    }

    private static List<String> describe(Site site) {
        return describe(Stream.concat(Stream.of(site.home, site.last), site.all.stream())
                .toList());
    }

    @Test
    void aSnapshotKeepsAllReferencesAndTheDigest() {
        Site restored = new Site();
        Page home = restored.home;
        LiveState reader = fields.of(restored);
        for (int seed = 0; seed < SEEDS; seed++) {
            Site site = site(seed, seed % 2 == 1);
            Packer out = new Packer();
            fields.of(site).write(out);
            reader.read(new Unpacker(out.toByteArray()));
            assertEquals(describe(site), describe(restored), "seed " + seed);
            assertSame(home, restored.home);
            assertEquals(fields.digest(site), fields.digest(restored), "seed " + seed);
            home.children.getFirst().id++;
            assertNotEquals(fields.digest(site), fields.digest(restored), "seed " + seed);
        }
    }

    @Test
    void equalResultsHaveEqualBytesAndKeepTheirReferences() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Page page = site(seed, true).home;
            byte[] bytes = results.encodeInAnyOrder(page);
            assertTrue(Unpacker.wellFormed(bytes));
            assertArrayEquals(bytes, results.encodeInAnyOrder(site(seed, true).home), "seed " + seed);
            assertEquals(describe(List.of(page)), describe(List.of((Page) results.decodeInSameOrder(bytes, 0))));
            assertEquals(describe(List.of(page)), describe(List.of((Page) results.copy(page))));
        }
    }

    @Test
    void anArgumentKeepsItsReferencesAndADamagedOneIsMalformed() {
        TypeCodec<Page> codec = codecs.of(Page.class, "argument");
        int refused = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Page page = site(seed, false).home;
            byte[] bytes = codec.encode(page);
            assertTrue(GraphBytes.areIn(bytes));
            assertEquals(describe(List.of(page)), describe(List.of(codec.decode(bytes))), "seed " + seed);
            bytes[new Random(seed).nextInt(bytes.length)] = (byte) seed;
            try {
                codec.decode(bytes);
            } catch (MalformedValueException e) {
                refused++;
            }
        }
        assertNotEquals(0, refused);
        assertFalse(GraphBytes.areIn(codec.encode(new Page())), "a tree keeps its encoding");
    }

    @Test
    void anArgumentNamesNoClass() {
        TypeCodec<Page> codec = codecs.of(Page.class, "argument");
        byte[] named = results.encode(new Draft());
        assertThrows(MalformedValueException.class, () -> codec.decode(named));
        assertThrows(NotEncodableException.class, () -> codec.encode(new Draft()));
    }
}

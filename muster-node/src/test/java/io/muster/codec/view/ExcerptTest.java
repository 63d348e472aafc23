package io.muster.codec.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Sensitive;
import io.muster.codec.Codecs;
import io.muster.codec.state.ObjectState;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ExcerptTest {
    sealed interface Payment {}

    record Card(String holder, @Sensitive String number) implements Payment {}

    static final class Chain {
        Chain left;
        Chain right;
    }

    static final class Shop {
        @Sensitive
        String password = "secret";

        Map<Card, Optional<Payment>> cards = Map.of(new Card("ann", "secret"), Optional.of(new Card("bob", "secret")));
        Card[] array = {new Card("cy", "secret"), null};
        byte[] encoded = "secret".getBytes(StandardCharsets.UTF_8);
        Map<String, Integer> counts = new TreeMap<>(Map.of("a", 1, "b", 2, "c", 3));
        List<String> notes = List.of("a", "b", "c");
        Chain chain;
    }

    private final Shop shop = new Shop();

    private String show(String prefix, int limit) {
        ObjectState state = ObjectState.find(new Codecs(), Shop.class, field -> true, "");
        assertEquals(List.of(), state.problems());
        return Excerpt.json(new Excerpt(limit).fields("Shop", state, shop, prefix))
                .replace('"', '\'');
    }

    @Test
    void sensitiveValuesAreMaskedAtEveryDepth() {
        assertEquals("{'Shop.password':'***'}", show("shop.pass", 9));
        assertEquals("{'Shop.encoded':'(6 bytes)'}", show("Shop.encoded", 9));
        assertEquals("{'Shop.array':[{'holder':'cy','number':'***'},null]}", show("Shop.array", 9));
        assertEquals(
                "{'Shop.cards':[[{'holder':'ann','number':'***'},{'@type':'Card','holder':'bob','number':'***'}]]}",
                show("Shop.cards", 9));
        assertFalse(show("", 9).contains("secret"));
    }

    @Test
    void aTruncatedCollectionShowsHowManyElementsAreOmitted() {
        assertEquals("{'Shop.notes':['a','b','c']}", show("Shop.notes", 3));
        assertEquals("{'Shop.notes':['a','b','(1 more)']}", show("Shop.notes", 2));
        assertEquals("{'Shop.counts':{'a':1,'...':'(2 more)'}}", show("Shop.counts", 1));
    }

    @Test
    void anExcerptOfAHugeOrCyclicValueIsTruncated() {
        shop.notes = Collections.nCopies(Integer.MAX_VALUE, "x".repeat(5000));
        shop.chain = new Chain();
        shop.chain.left = shop.chain;
        shop.chain.right = shop.chain;
        String shown = show("", 1000);
        assertTrue(shown.length() < 300_000, () -> shown.length() + " characters");
        assertTrue(shown.contains("x(4000 more)") && shown.contains("'left':'...'"));
    }
}

package io.muster.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TypeOutlineTest {

    enum Speed {
        SLOW,
        FAST
    }

    sealed interface Payment {}

    record Card(String number) implements Payment {}

    record Order(Map<String, List<Speed>> speeds, Optional<Payment> payment) {}

    @Test
    void findsTheClassesInsideContainersAndVariants() {
        assertEquals(
                List.of(
                        new TypeOutline(Order.class, List.of("payment", "speeds")),
                        new TypeOutline(Speed.class, List.of("FAST", "SLOW")),
                        new TypeOutline(Payment.class, List.of("Card")),
                        new TypeOutline(Card.class, List.of("number"))),
                new Codecs().of(Order.class, "order").outlines());
    }
}

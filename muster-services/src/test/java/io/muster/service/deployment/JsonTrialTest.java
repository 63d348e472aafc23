package io.muster.service.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.StoredAsJson;
import io.muster.codec.Codecs;
import io.muster.codec.StoredTypes;
import io.muster.codec.TypeCodec;
import io.muster.codec.type.KeptCost;
import io.muster.codec.type.Losses;
import io.muster.release.CodeOutline;
import io.muster.release.Trial;
import io.muster.service.deployment.ValueTrialTest.InJson;
import io.muster.service.deployment.ValueTrialTest.RenamedInJson;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The losses of a trial whose JSON library is the application's own binding. */
public class JsonTrialTest {
    /** A build that only derives the price. */
    @StoredAsJson
    public record Quote(long cents) {
        public long getPrice() {
            return cents / 100;
        }
    }

    private static <T> TypeCodec<T> codec(Class<T> type) {
        return new Codecs().of(type, "the quote");
    }

    private static CodeOutline outline(Class<?> type) {
        StoredTypes state = StoredTypes.of(new TreeMap<>(Map.of("quote", List.<TypeCodec<?>>of(codec(type)))));
        return new CodeOutline(state, state, state, new TreeMap<>(), CodeOutline.derivedIn(state));
    }

    @Test
    void anIgnoredPropertyIsLostOnlyIfTheWriterReadsIt() {
        byte[] stored = codec(InJson.Quote.class).encode(new InJson.Quote(10));
        TypeCodec<RenamedInJson.Quote> reader = codec(RenamedInJson.Quote.class);
        Trial trial;
        try (Losses losses = Losses.tolerate()) {
            assertEquals(new RenamedInJson.Quote(0), reader.decode(stored));
            trial = new Trial(1, null, losses.names(), 0, Trial.Pause.UNKNOWN, new KeptCost());
        }
        assertEquals(
                List.of("Quote.price in JSON"),
                trial.withoutDerived(outline(InJson.Quote.class)).losses());
        assertEquals(List.of(), trial.withoutDerived(outline(Quote.class)).losses());
    }
}

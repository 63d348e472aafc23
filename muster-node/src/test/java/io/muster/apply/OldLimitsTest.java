package io.muster.apply;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.CommandId;
import io.muster.apply.entry.Envelope;
import io.muster.codec.Codecs;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.state.LiveState;
import io.muster.codec.state.ObjectState;
import io.muster.scope.ReplayScope;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests that the values which released versions refuse are still refused in the entries of those versions. */
class OldLimitsTest {
    /** Changes of a state, by the message with which released versions refuse to save the result. */
    private static final Map<String, Consumer<Bean>> CHANGES = Map.of(
            "Bean.text: a string with a lone surrogate at index 1. Send only well-formed strings",
            bean -> bean.text = "a\ud83d",
            "Bean.locale: a Locale that no language tag expresses. Create it with Locale.forLanguageTag",
            bean -> bean.locale = Locale.of("en_US"),
            "Bean.queue: null inside a collection that is decoded into one without nulls. Leave the element out",
            bean -> bean.queue.add(null),
            "Bean.text: longer than 67108864 bytes when encoded. Split the value, or store it outside the cluster",
            bean -> bean.text = "x".repeat(Packer.BYTES_MAX + 1),
            "Bean.any: nested more than 64 deep, or a cycle. Values are trees: refer to other objects by key, or"
                    + " flatten the structure",
            bean -> {
                for (int i = 0; i <= Packer.DEPTH_MAX; i++) {
                    bean.any = List.of(bean.any);
                }
            });

    @SuppressWarnings("JdkObsolete") // only a LinkedList is a queue with nulls
    static final class Bean {
        String text;
        Locale locale;
        Queue<String> queue = new LinkedList<>();
        Object any = "";
    }

    private static LiveState changed(Consumer<Bean> change) {
        Bean bean = new Bean();
        LiveState live = ObjectState.find(new Codecs().forBeans(List.of(Bean.class)), Bean.class, field -> true, "")
                .of(bean);
        change.accept(bean);
        return live;
    }

    private static void saveForRollback(String group, LiveState live, long... marks) {
        ByteBuffer secret = ByteBuffer.allocate(Envelope.SECRET_BYTES);
        secret.position(Envelope.SECRET_BYTES - marks.length * Long.BYTES)
                .asLongBuffer()
                .put(marks);
        ReplayScope outer = ReplayScope.swap(new EntryContext(1, 1, group, 0, 0, new CommandId(1, 1))
                .keyedBy(new GroupSecret(1, secret.array()), 0));
        try {
            LiveState.forRollback(List.of(live)).write(live, new Packer(OutputStream.nullOutputStream()));
        } finally {
            ReplayScope.swap(outer);
        }
    }

    @Test
    void aWriteFailsWithTheReleasedTextUntilItsSecretIsMarked() {
        CHANGES.forEach((message, change) -> {
            LiveState live = changed(change);
            assertEquals(
                    message,
                    assertThrows(NotEncodableException.class, () -> saveForRollback("g", live, Envelope.WORK_MARK))
                            .getMessage());
            saveForRollback("g", live, Envelope.VALUES_MARK, Envelope.WORK_MARK);
            saveForRollback("muster-data", live);
        });
    }

    @Test
    void onlyAStringWithALoneSurrogateHasNewBytes() {
        assertArrayEquals(HexFormat.of().parseHex("a63ff09f988061"), Packer.pack(out -> out.string("?\ud83d\ude00a")));
        assertArrayEquals(
                HexFormat.of().parseHex("acff7574663136feff0061d83d"), Packer.pack(out -> out.string("a\ud83d")));
    }
}

package io.muster.codec.msgpack;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.json.JsonText;
import java.util.List;
import org.junit.jupiter.api.Test;

class Utf8Test {
    @Test
    void jsonEscapesWhatUtf8CannotExpress() {
        assertEquals("\"\\ude00\ud83d\ude00\\ud83d\"", JsonText.write("\ude00\ud83d\ude00\ud83d"));
    }

    @Test
    void anUnusualCharacterIsFoundAtEveryPlaceOfAWord() {
        for (int length = 40; length < 66; length++) {
            for (int at = 0; at <= length; at++) {
                String form = "a".repeat(at) + "#" + "a".repeat(length - at);
                for (String odd : List.of("?", "\u00e9", "\ud83d\ude00")) {
                    String text = form.replace("#", odd);
                    assertEquals(text, new Unpacker(Packer.pack(out -> out.string(text))).string());
                }
                String cut = form.replace('#', '\ud83d');
                assertEquals(cut, new Unpacker(Packer.pack(out -> out.string(cut))).string());
                byte[] damaged = Packer.pack(out -> out.string(form));
                damaged[2 + at] = (byte) 0xff;
                assertThrows(MalformedValueException.class, () -> new Unpacker(damaged).string());
            }
        }
    }
}

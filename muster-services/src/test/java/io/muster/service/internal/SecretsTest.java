package io.muster.service.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.muster.codec.view.Secrets;
import java.util.List;
import org.junit.jupiter.api.Test;

class SecretsTest {
    @Test
    void aSecretIsMaskedWhereverItsTextIsCut() {
        for (String secret :
                List.of("eyJh.bGci...Oi" + "x".repeat(40), "first\r\n\tsecond\nthird", "key-\uD83D\uDD11-and-more")) {
            for (int kept = 4; kept < secret.length() + 2; kept++) {
                String shown = Names.shown("401 for " + secret, "401 for ".length() + kept);
                String masked = Secrets.masked(shown + "; it follows", List.of(secret));
                assertEquals("401 for ***; it follows", masked.replace(".", ""), shown);
            }
        }
    }

    @Test
    void singleLinesAndLongBeginningsAreMasked() {
        List<String> secrets = List.of("line one\n  line two", "0123456789abcdefghij");
        assertEquals("{\"key\":\"***\\n  ***\"}", Secrets.masked("{\"key\":\"line one\\n  line two\"}", secrets));
        assertEquals("token *** (2 more)", Secrets.masked("token 0123456789abcdefgh (2 more)", secrets));
    }

    @Test
    void aSecretInsideAnotherHidesNoPartOfThatOne() {
        assertEquals("for ***...", Secrets.masked("for user:4711:tok...", List.of("4711", "user:4711:token")));
    }

    @Test
    void otherTextStays() {
        String text = "pass the\n\tpassport... 12";
        assertEquals(text, Secrets.masked(text, List.of("password", "13", "", " ", "ab\n12")));
    }

    @Test
    void aTextWithAShortSecretIsLeftOut() {
        for (String secret : List.of("7", "73", "737", " 737\n")) {
            assertEquals(Secrets.LEFT_OUT, Secrets.masked("wrong code737", List.of(secret)));
        }
        assertEquals("card ***", Secrets.masked("card 4111737111", List.of("737", "4111737111")));
    }

    @Test
    void aFailureWithAShortSecretKeepsItsClassAndItsFrames() {
        Throwable failure = new IllegalStateException("declined", new ArithmeticException("wrong code 737"));
        failure.setStackTrace(new StackTraceElement[] {new StackTraceElement("Bank", "pay", "Bank.java", 512)});
        assertSame(failure, Secrets.masked(failure, List.of("512")));

        Throwable masked = Secrets.masked(Secrets.masked(failure, List.of("737")), List.of("xt"));
        assertEquals("java.lang.IllegalStateException: declined", masked.toString());
        assertEquals("java.lang.ArithmeticException: " + Secrets.LEFT_OUT, String.valueOf(masked.getCause()));
        assertArrayEquals(failure.getStackTrace(), masked.getStackTrace());
    }
}

package io.muster.service.internal.problems;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CausesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "activity 'pay2' failed in attempt 4: java.io.IOException: card 4111|activity 'pay2'"
                        + " failed: java.io.IOException",
                "the code threw a.B: ann; caused by a.C: bob; caused by java.net.ConnectException:"
                        + " eve|the code threw a.B, caused by java.net.ConnectException",
                "java.lang.IllegalStateException: x; caused by ann@example.com|java.lang.IllegalStateException",
                "no account for ann@example.com in /srv/ann.csv|no account for # in #",
                "order o-17 exceeds 900 cents|order # exceeds # cents",
                "MUSTER-0880 there is no execution order/ann of 'order'|MUSTER-0880 there is no execution order/# of #",
                "\"\"|no reason was given"
            })
    void aCauseHasNoValues(String failure, String cause) {
        assertEquals(cause, Causes.of(failure));
    }
}

package io.muster.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RedactionTest {
    @ParameterizedTest
    @ValueSource(
            strings = {"/etc/muster/secret", "'/srv/my files/secret'", "keys/secret", "C:\\My Keys\\secret", "key=/a"})
    void aMessageIsCutAtItsPathAndTheNextMessageStays(String path) {
        assertEquals(
                "MUSTER-0722 cannot read [see the node's log]. MUSTER-0723 it expires",
                Redaction.withoutPaths("MUSTER-0722 cannot read " + path + " now. MUSTER-0723 it expires"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "MUSTER-0102 refused by host1/127.0.0.1:9993 and /127.0.0.1:9994",
                "MUSTER-0202 an I/O error at 5 MiB/s",
                "MUSTER-0889 this node cannot replay workflow order/42: step 1 differs"
            })
    void otherSlashesStay(String message) {
        assertEquals(message, Redaction.withoutPaths(message));
    }

    @Test
    void aFailureEndsBeforeTheValuesThatItMayQuote() {
        assertEquals(
                "activity 'Till.charge' failed in attempt 2: com.acme.Declined",
                Redaction.withoutValues("activity 'Till.charge' failed in attempt 2: com.acme.Declined: card 4111"));
        assertEquals(
                "slot 1 records activity 'a' with other arguments than the code passes",
                Redaction.withoutValues("slot 1 records activity 'a' with (4111), but the code passes (4112)"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Declined", "Till$Declined", "a.b.c", "com.acme.Überzogen", "com.acme.拒否"})
    void anyClassNameEndsAFailure(String type) {
        for (String before : List.of("", "the code threw ", "activity 'a' failed in attempt 2: ")) {
            assertEquals(before + type, Redaction.withoutValues(before + type + ": card 4111"));
        }
    }
}

package io.muster.codec.state;

import io.muster.StoredAsJson;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The case of {@link SameBuildTest} that needs a JSON library, which the mutation gate lacks. */
@Tag("slow")
class UnreadableJsonTest {
    public interface Named {
        String getName();
    }

    public static class Ann implements Named {
        @Override
        public String getName() {
            return "ann";
        }
    }

    static class Account {
        @StoredAsJson
        Named user = new Ann();
    }

    @Test
    void jsonThatItsLibraryCannotReadIsNotSaved() {
        SameBuildTest.assertUnsavable(
                "Named", () -> SameBuildTest.save(new SameBuildTest.Holder<Account>() {}, new Account()));
    }
}

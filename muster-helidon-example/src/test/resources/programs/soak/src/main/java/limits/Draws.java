package limits;

import io.muster.cdi.Replicated;
import io.muster.cdi.Write;

/** A bean whose results fill the table of idempotency keys. */
@Replicated
public class Draws {
    private long last;

    @Write
    public String next() {
        return Filler.text(++last);
    }
}

package rental;

import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;

/** Counts the bikes that are out. */
@Replicated
public class Bikes {
    private int out;

    @Write
    public int take() {
        return ++out;
    }

    @Write
    public void putBack() {
        out--;
    }

    @Read
    public int out() {
        return out;
    }
}

package killed;

import io.muster.ApplyContext;
import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import java.util.ArrayList;
import java.util.List;

/** A bean whose write names a class of Muster, and fails for each multiple of seven. */
@Replicated
public class Till {
    public record Sale(long cents, long index) {}

    private final List<Sale> sales = new ArrayList<>();

    @Write
    public long sell(long cents, ApplyContext context) {
        if (cents % 7 == 0) {
            throw new IllegalArgumentException("declined");
        }
        sales.add(new Sale(cents, context.index()));
        return sales.size();
    }

    @Read
    public List<Long> amounts() {
        return sales.stream().map(Sale::cents).toList();
    }
}

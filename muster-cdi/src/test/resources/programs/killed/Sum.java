package killed;

import io.muster.ApplyContext;
import io.muster.StateMachine;

/** A state machine that takes part in releases, if its version of Muster has them. */
public class Sum implements StateMachine<Long, Long> {
    private long total;

    @Override
    public Long apply(Long amount, ApplyContext context) {
        return total += amount;
    }

    public String codeVersion() {
        return "1";
    }
}

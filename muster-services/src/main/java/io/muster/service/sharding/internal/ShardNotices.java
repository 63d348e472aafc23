package io.muster.service.sharding.internal;

import io.muster.service.internal.Timers;
import io.muster.service.internal.Wakeup;
import io.muster.spi.ScreeningSubscriber;
import java.util.List;
import java.util.Map;

/**
 * Routes the notices of one shard on this node. The applier wakes waiting callers directly. Only the notices for a
 * leader's workers need another thread.
 */
record ShardNotices(Map<ShardState.ForCallers, List<Wakeup>> callers, ShardRunner runner)
        implements ScreeningSubscriber {
    @Override
    public Verdict screen(Object notice) {
        if (notice instanceof ShardState.ForCallers key) {
            List<Wakeup> waiting = callers.get(key);
            if (waiting == null) {
                return runner.isRunning() ? Verdict.ANNOUNCE : Verdict.DONE;
            }
            waiting.forEach(Wakeup::signal);
            return Verdict.DONE;
        }
        return runner.isRunning() && !(notice instanceof Timers.Notice) ? Verdict.DELIVER : Verdict.DONE;
    }

    @Override
    public boolean isWaiting() {
        return !callers.isEmpty();
    }

    @Override
    public void notice(long index, Object notice) {
        runner.onNotice(notice);
    }

    @Override
    public void reset(long index) {
        runner.onReset();
    }
}

package io.muster.cdi.extension;

import io.muster.cdi.ApplyBatch;
import io.muster.cdi.Migrate;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import jakarta.enterprise.event.Event;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.List;

/** Beans with wrong batch hooks or events. */
final class HookMistakes {
    private HookMistakes() {}

    @Replicated
    public static class Fires {
        @Inject
        Event<String> events;

        @Write
        public void put() {
            events.fire("put");
        }
    }

    @Replicated
    public static class OddHook {
        @ApplyBatch
        void flush(long last) {}
    }

    @Replicated
    public static class OpenHook {
        @ApplyBatch
        public void flush() {}
    }

    @Replicated
    public static class TwoHooks {
        @ApplyBatch
        void flush() {}

        @ApplyBatch
        void flush(long first, long last, long term) {}
    }

    @Replicated
    public static class AssigningHook {
        long stored;

        @ApplyBatch
        void flush(long first, long last, long term) {
            stored = last;
        }
    }

    @Replicated
    public static class ClearingHook {
        private final List<String> pending = new ArrayList<>();

        @ApplyBatch
        void flush() {
            pending.clear();
        }
    }

    @Replicated
    public static class OddMigration {
        @Migrate(1)
        void convert(int factor) {}
    }

    @Replicated
    public static class UnusedMigration {
        @Migrate(1)
        void convert() {}
    }
}

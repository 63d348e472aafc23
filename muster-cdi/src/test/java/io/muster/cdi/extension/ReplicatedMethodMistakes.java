package io.muster.cdi.extension;

import io.muster.Consistency;
import io.muster.cdi.Activity;
import io.muster.cdi.ClusterEntity;
import io.muster.cdi.Job;
import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Workflow;
import io.muster.cdi.Write;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.transaction.Transactional;
import jakarta.ws.rs.Path;
import java.util.ArrayList;
import java.util.List;

/** Classes with {@code @Replicated} on a method that have one mistake each, and one that has none. */
final class ReplicatedMethodMistakes {
    private ReplicatedMethodMistakes() {}

    public interface Counter {
        int add();
    }

    public abstract static class Base {
        int count;

        @Replicated
        public int add() {
            return ++count;
        }
    }

    public static class Sound extends Base implements Counter {
        @Override
        @Replicated
        public int add() {
            check();
            increment();
            return count;
        }

        private void increment() {
            count++;
        }

        void check() {
            if (count > 9) {
                throw new IllegalStateException("full");
            }
        }

        @Override
        public String toString() {
            return "count " + count;
        }
    }

    public static class Assigns extends Base {
        public int reset() {
            count = 0;
            return count;
        }
    }

    public static class HiddenAssigns extends Base {
        void reset() {
            count = 0;
        }
    }

    public static class Clears extends Base {
        private final List<String> names = new ArrayList<>();

        public boolean drop() {
            return names.remove("a");
        }
    }

    public static class CallsWrite extends Base {
        public int next() {
            add();
            return count;
        }
    }

    public static class Private extends Base {
        @Replicated
        private void reset() {}

        @Replicated
        public void restart() {
            reset();
        }
    }

    public static class Static extends Base {
        @Replicated
        public static void reset() {}
    }

    public static class Final extends Base {
        @Replicated
        public final void reset() {}
    }

    public static class Overrides extends Base {
        @Override
        public int add() {
            return 0;
        }
    }

    public static class AlsoRead extends Base {
        @Replicated
        @Read
        public void reset() {}
    }

    public static class SetsName extends Base {
        @Replicated("other")
        public void reset() {}
    }

    public static class SetsGroup extends Base {
        @Replicated(group = "other")
        public void reset() {}
    }

    public static class SetsLevel extends Base {
        @Replicated(read = Consistency.LOCAL)
        public void reset() {}
    }

    public static class UsesClock extends Base {
        @Replicated
        public long now() {
            return System.nanoTime();
        }
    }

    public static class ReturnsThread extends Base {
        public Thread thread() {
            return Thread.currentThread();
        }
    }

    public static class Observer extends Base {
        @Replicated
        public void on(@Observes String event) {}
    }

    public static class InTransaction extends Base {
        @Replicated
        @Transactional
        public void reset() {}
    }

    public static class HasActivity extends Base {
        @Activity
        public int send() {
            return 0;
        }
    }

    public static class HasJob extends Base {
        @Job
        public int send() {
            return 0;
        }
    }

    @RequestScoped
    public static class PerRequest extends Base {}

    @Path("/count")
    public static class Resource extends Base {}

    @ClusterEntity
    public static class Entity extends Base {}

    @Workflow
    public static class Flow extends Base {}

    public interface Doubling extends Counter {
        default int addTwo() {
            add();
            add();
            return 2;
        }
    }

    public static class InheritsDefault extends Base implements Doubling {}

    public static class CallsInterface extends Base {
        @Inject
        Counter other;

        public int next() {
            other.add();
            return count;
        }
    }

    public static class OnlyWrite {
        @Write
        public void add() {}
    }
}

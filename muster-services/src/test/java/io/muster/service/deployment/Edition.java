package io.muster.service.deployment;

import io.muster.service.entity.EntityContext;
import io.muster.service.entity.Rpc;
import io.muster.service.job.JobMethod;
import io.muster.service.job.JobType;
import io.muster.service.job.Jobs;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The classes that depend on the type {@code P} of a parcel, in one build of an application.
 *
 * @param worker makes the bean whose method {@code send} is a job
 * @param entity makes the entity {@code C}, whose state is its latest parcel
 */
@SuppressWarnings("SameNameButDifferent") // the builds have classes of the same names
record Edition<P extends Edition.Item, C>(
        Class<P> type,
        Function<String, P> parcel,
        Function<Handler, Object> worker,
        Function<Jobs, JobType<P>> job,
        Function<Depot, WorkflowCode<P, String>> flow,
        Class<C> cart,
        Function<Saver, C> entity,
        BiConsumer<C, P> add) {

    static final Edition<?, ?> FIRST = new Edition<>(
            First.Parcel.class,
            id -> new First.Parcel(id, 1),
            First::new,
            job(First::send),
            First.Flow::new,
            First.Cart.class,
            saver -> saver::save,
            First.Cart::add);

    static final Edition<?, ?> WIDER = new Edition<>(
            Wider.Parcel.class,
            id -> new Wider.Parcel(id, 1, "V"),
            Wider::new,
            job(Wider::send),
            Wider.Flow::new,
            Wider.Cart.class,
            saver -> saver::save,
            Wider.Cart::add);

    static final Edition<?, ?> RETYPED = new Edition<>(
            Retyped.Parcel.class,
            id -> new Retyped.Parcel(id, Duration.ofSeconds(1)),
            Retyped::new,
            job(Retyped::send),
            Retyped.Flow::new,
            Retyped.Cart.class,
            saver -> saver::save,
            Retyped.Cart::add);

    private static <B, P> Function<Jobs, JobType<P>> job(JobMethod<B, P> method) {
        return jobs -> jobs.of(method);
    }

    interface Item {
        String id();

        /** Returns the id, and the voucher if this build has one. */
        default String label() {
            return id();
        }
    }

    interface Handler {
        void handle(Item item) throws InterruptedException;
    }

    interface Depot {
        void ship(String label) throws InterruptedException;
    }

    record Saver(EntityContext self, Consumer<Item> saved) {
        void save(Item item) {
            var _ = self.state(item.getClass());
            self.save(item);
            saved.accept(item);
        }
    }

    private static String ship(Depot depot, Item item, WorkflowContext wf) throws InterruptedException {
        wf.sleep(Duration.ofSeconds(2));
        depot.ship(item.label());
        return item.id();
    }

    record First(Handler handler) {
        record Parcel(String id, long delay) implements Item {}

        interface Cart {
            @Rpc(persisted = true)
            void add(Parcel parcel);
        }

        record Flow(Depot depot) implements WorkflowCode<Parcel, String> {
            @Override
            public String run(Parcel parcel, WorkflowContext wf) throws InterruptedException {
                return ship(depot, parcel, wf);
            }
        }

        public void send(Parcel parcel) throws InterruptedException {
            handler.handle(parcel);
        }
    }

    record Wider(Handler handler) {
        record Parcel(String id, long delay, String voucher) implements Item {
            @Override
            public String label() {
                return voucher == null ? id : id + "+" + voucher;
            }
        }

        interface Cart {
            @Rpc(persisted = true)
            void add(Parcel parcel);
        }

        record Flow(Depot depot) implements WorkflowCode<Parcel, String> {
            @Override
            public String run(Parcel parcel, WorkflowContext wf) throws InterruptedException {
                return ship(depot, parcel, wf);
            }
        }

        public void send(Parcel parcel) throws InterruptedException {
            handler.handle(parcel);
        }
    }

    record Retyped(Handler handler) {
        record Parcel(String id, Duration delay) implements Item {}

        interface Cart {
            @Rpc(persisted = true)
            void add(Parcel parcel);
        }

        record Flow(Depot depot) implements WorkflowCode<Parcel, String> {
            @Override
            public String run(Parcel parcel, WorkflowContext wf) throws InterruptedException {
                return ship(depot, parcel, wf);
            }
        }

        public void send(Parcel parcel) throws InterruptedException {
            handler.handle(parcel);
        }
    }
}

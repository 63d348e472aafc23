package io.muster.service.management.internal;

import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.Services;
import io.muster.service.internal.operations.Declaration;
import io.muster.service.internal.operations.Operation;
import io.muster.service.job.Overlap;
import io.muster.service.job.StoredSchedule;
import io.muster.service.job.StoredScheduleStatus;
import io.muster.service.job.StoredSchedules;
import io.muster.service.job.internal.schedule.StoredScheduleClient;
import io.muster.service.management.StoredScheduleOperations;
import io.muster.service.workflow.internal.JsonCalls;
import io.muster.service.workflow.internal.WorkflowClient;
import io.muster.service.workflow.internal.WorkflowType;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The routes below {@code stored-schedules}. No response contains the argument of a schedule. */
record StoredScheduleRoutes(Supplier<Services> services) {

    List<Route> routes() {
        return List.of(
                Route.list(
                        Operation.STORED_SCHEDULES,
                        StoredScheduleStatus.class,
                        in -> schedules().list(in.text("prefix"), in.text("after"), in.number("limit", 100))),
                Route.of(Operation.STORED_SCHEDULES_STATUS, StoredScheduleStatus.class, this::find),
                Route.of(Operation.STORED_SCHEDULES_PUT, StoredScheduleOperations.Stored.class, this::put),
                Route.change(Operation.STORED_SCHEDULES_RESCHEDULE, this::reschedule),
                change(Operation.STORED_SCHEDULES_PAUSE, status -> !status.paused(), StoredSchedules::pause),
                change(Operation.STORED_SCHEDULES_RESUME, StoredScheduleStatus::paused, StoredSchedules::resume),
                Route.change(
                        Operation.STORED_SCHEDULES_TRIGGER,
                        in -> ((StoredScheduleClient) schedules()).trigger(in.text("name"))),
                Route.change(Operation.STORED_SCHEDULES_BACKFILL, this::backfill),
                change(
                        Operation.STORED_SCHEDULES_CANCEL_BACKFILL,
                        status -> status.backfillUntil().isPresent(),
                        StoredSchedules::cancelBackfill),
                Route.change(Operation.STORED_SCHEDULES_DELETE, this::delete));
    }

    private Route change(
            Operation operation, Predicate<StoredScheduleStatus> needed, BiConsumer<StoredSchedules, String> action) {
        return Route.changeIfNeeded(operation, in -> {
            StoredScheduleStatus before = find(in);
            action.accept(schedules(), before.name());
            return needed.test(before);
        });
    }

    private StoredSchedules schedules() {
        return services.get().storedSchedules();
    }

    private StoredScheduleStatus find(Arguments in) {
        return schedules().find(in.text("name")).orElseThrow(() -> unknown(in));
    }

    private static ServiceException unknown(Arguments in) {
        return new ServiceException(
                ServiceCodes.NO_SUCH_SCHEDULE,
                ServiceException.Reason.NOT_FOUND,
                "there is no stored schedule '" + in.text("name") + "': list them for their names");
    }

    private StoredScheduleOperations.Stored put(Arguments in) {
        if ((in.text("cron") + in.text("every")).isEmpty()) {
            throw new Rejection(400, "the schedule has no times: give 'cron' or 'every'");
        }
        // The daily period is a placeholder that the parameters replace. It only supplies the other defaults.
        StoredSchedule times = times(in, StoredSchedule.every(Duration.ofDays(1)));
        JsonCalls json = ((WorkflowClient) services.get().workflows()).json();
        WorkflowType type = json.require(in.text("type"));
        return new StoredScheduleOperations.Stored(((StoredScheduleClient) schedules())
                .put(in.text("name"), times, type, json.input(type, in.json("input")), in.startOptions()));
    }

    private void reschedule(Arguments in) {
        if (Stream.of(Declaration.TIMES.split(" ", -1))
                .allMatch(name -> in.text(name).isEmpty())) {
            throw new Rejection(400, "no change is given: give one of " + Declaration.TIMES.replace(" ", ", "));
        }
        schedules().reschedule(in.text("name"), times(in, find(in).schedule()));
    }

    private static StoredSchedule times(Arguments in, StoredSchedule old) {
        Optional<String> cron = in.optional("cron").map(String::strip);
        Optional<Duration> every = in.duration("every");
        if (cron.isPresent() && every.isPresent()) {
            throw new Rejection(400, "the schedule has both 'cron' and 'every': give one of them");
        }
        return new StoredSchedule(
                cron.orElse(every.isPresent() ? "" : old.cron()),
                zone(in).orElse(old.zone()),
                every.orElse(cron.isPresent() ? Duration.ZERO : old.period()),
                in.changed("start", old.start(), in::instant).orElse(null),
                in.changed("end", old.end(), in::instant).orElse(null),
                in.choice("overlap", Overlap.class).orElse(old.overlap()),
                in.duration("catchUp").orElse(old.catchUp()));
    }

    private static Optional<ZoneId> zone(Arguments in) {
        try {
            return in.optional("zone").map(ZoneId::of);
        } catch (DateTimeException e) {
            throw in.invalid("zone", "a zone such as Europe/Oslo or UTC");
        }
    }

    private void backfill(Arguments in) {
        schedules()
                .backfill(
                        in.text("name"),
                        in.instant("from").orElseThrow(),
                        in.instant("to").orElseThrow());
    }

    private void delete(Arguments in) {
        if (!schedules().delete(in.text("name"))) {
            throw unknown(in);
        }
    }
}

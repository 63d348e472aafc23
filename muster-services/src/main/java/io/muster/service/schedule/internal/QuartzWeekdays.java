package io.muster.service.schedule.internal;

import io.muster.codes.ServiceCodes;
import io.muster.service.schedule.Schedule;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Refuses a new cron expression that Quartz would run on other days than Spring and Muster. A stored expression is not
 * checked, and runs as before.
 */
public final class QuartzWeekdays {
    /** Quartz needs the second, and a question mark for the day of month if the day of week is restricted. */
    private static final Pattern FORM = Pattern.compile("cron \\S+ \\S+ \\S+ \\? \\S+ (\\S+)");

    private static final Pattern NUMBER = Pattern.compile("(^|[,-])([1-7])");

    /** Quartz has no day 0, and the other two fields mean every day in both dialects. */
    private static final Pattern UNAMBIGUOUS = Pattern.compile("(?:^|[,-])0|^1-7$|^1/1$");

    private static final List<String> DAYS = List.of("SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT", "SUN");

    private QuartzWeekdays() {}

    /** Throws {@link IllegalArgumentException} if a schedule has the form of Quartz and numbers a day of the week. */
    public static void check(Schedule schedule) {
        Matcher form = FORM.matcher(schedule.toString());
        if (isAmbiguous(form)) {
            throw new IllegalArgumentException(ServiceCodes.NUMERIC_WEEKDAY + " the days in '" + form.group()
                    + "' have two readings. Write " + named(form.group(1), 1) + " if day 1 is Sunday, as in Quartz, or "
                    + named(form.group(1), 0) + " if it is Monday, as in Spring and in earlier versions of Muster");
        }
    }

    /** Returns whether {@link #check} would refuse a stored cron expression. */
    public static boolean isAmbiguous(String expression) {
        return expression.contains("?")
                && isAmbiguous(FORM.matcher("cron " + expression.strip().replaceAll("\\s+", " ")));
    }

    private static boolean isAmbiguous(Matcher form) {
        return form.lookingAt()
                && NUMBER.matcher(form.group(1)).find()
                && !UNAMBIGUOUS.matcher(form.group(1)).find();
    }

    private static String named(String days, int sunday) {
        return NUMBER.matcher(days).replaceAll(day -> day.group(1) + DAYS.get(Integer.parseInt(day.group(2)) - sunday));
    }
}

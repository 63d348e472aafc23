package io.muster.runtimes.parity;

import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Ten ordinary bugs, which the plain and the replicated resources share. */
final class Bugs {
    private Bugs() {}

    @SuppressWarnings("FormatString") // one of the bugs
    static int run(int bug, Object name) {
        return switch (bug) {
            case 0 -> new TreeMap<String, Integer>().get("opera");
            case 1 -> LocalDate.parse(name.toString()).getYear();
            case 2 -> (Integer) name;
            case 3 -> (new int[1])[bug];
            case 4 -> 1 / (bug - 4);
            case 5 -> Integer.parseInt(name.toString());
            case 6 -> Pattern.compile("[" + name).flags();
            case 7 -> String.format(Locale.ROOT, "%d", name).length();
            case 8 -> new ArrayList<Integer>(List.of()).getFirst();
            default -> BigDecimal.ONE.divide(new BigDecimal(3)).intValue();
        };
    }

    /** Returns the type, the message and the first frame of what a call throws, and its first frame in this class. */
    static String describe(Runnable call) {
        try {
            call.run();
            throw new AssertionError("the call has returned");
        } catch (RuntimeException e) {
            List<String> frames = new ArrayList<>();
            for (StackTraceElement frame : e.getStackTrace()) {
                if (frames.isEmpty() || frame.getClassName().equals(Bugs.class.getName())) {
                    frames.add(frame.getClassName() + "." + frame.getMethodName() + ":" + frame.getLineNumber());
                }
            }
            return e + " at " + frames;
        }
    }
}

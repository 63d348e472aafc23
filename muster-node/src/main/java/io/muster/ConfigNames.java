package io.muster;

import java.util.Collection;
import java.util.Locale;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Detects misspelled and unknown configuration keys, which would otherwise be ignored silently. */
final class ConfigNames {
    /** In shorter names two other letters make another word. */
    private static final int SHORT = 15;

    private final ConfigValues values;

    ConfigNames(ConfigValues values) {
        this.values = values;
    }

    /**
     * Looks through all names that are set.
     *
     * @param names also those that are not ours
     */
    void check(Collection<String> names) {
        boolean warn = values.choice(ConfigKeys.CONFIG_UNKNOWN).equals("warn");
        for (String name : new TreeSet<>(names)) {
            String meant = name.startsWith("MUSTER_") && !values.isServiceLink(name) ? meant(name) : null;
            if (meant == null && (!name.startsWith("muster.") || ConfigKeys.known(name))) {
                continue;
            }
            String text = meant == null
                    ? "unknown key" + nearest(name)
                    : "unknown environment variable, did you mean " + meant + "?";
            if (warn) {
                values.warning(1501, name, text);
            } else {
                values.error(1501, name, text + "; remove it, or set muster.config.unknown=warn");
            }
        }
    }

    /**
     * The variable of the environment that this one was probably meant to be, null if it is one of ours or far from all
     * of them: container platforms make variables of their own, {@code MUSTER_SERVICE_HOST} for a service of that name.
     */
    private static @Nullable String meant(String name) {
        String found = null;
        int slips = name.length() < SHORT ? 1 : 2;
        for (ConfigKeys.Key key : ConfigKeys.all()) {
            String variable = key.name().replaceAll("[^a-z0-9]", "_").toUpperCase(Locale.ROOT);
            if (variable.equals(name)) {
                return null;
            }
            found = distance(name, variable) <= slips ? variable : found;
        }
        return found;
    }

    private static String nearest(String name) {
        if (name.startsWith(ConfigKeys.BEAN_PREFIX)) {
            return ": use muster.bean.<bean>.<method>.consistency, .max-staleness or .timeout";
        }
        String best = "";
        int distance = Integer.MAX_VALUE;
        for (ConfigKeys.Key key : ConfigKeys.all()) {
            int d = distance(name, key.name());
            if (d < distance) {
                distance = d;
                best = key.name();
            }
        }
        return distance <= Math.max(3, name.length() / 3) ? ", did you mean " + best + "?" : "";
    }

    /** Edit distance of two short names, one row at a time. */
    private static int distance(String a, String b) {
        if (a.length() > 200) {
            return Integer.MAX_VALUE;
        }
        int[] row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int change = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(change, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[b.length()];
    }
}

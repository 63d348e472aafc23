package io.muster.bench.compare;

import io.muster.bench.compare.Measurement.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Draws the median p99 of samples over their rate as SVG, with one panel for each load.
 *
 * <p>Arguments: a directory that is not used, a CSV file of {@link RateComparison}, and the SVG file.
 */
public final class LatencyChart {
    private static final int PANEL_WIDTH = 344;
    private static final int PANEL_HEIGHT = 240;
    private static final int PLOT_WIDTH = 270;
    private static final int PLOT_HEIGHT = 160;
    private static final int LEGEND_HEIGHT = 36;
    private static final int MILLIS_MIN = 5;
    private static final int MILLIS_MAX = 500;
    private static final int RATE_STEP = 10_000;
    private static final int STEPS_MAX = 7;

    /** The systems that are drawn. Their marks differ in shape too, for readers who cannot tell the colours apart. */
    private static final List<Series> SERIES = List.of(
            new Series(Entrant.BEAN, "bean", "m-3.5 0a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0-7 0"),
            new Series(Entrant.KEYED, "keys", "m0-4l4 7h-8z"),
            new Series(Entrant.JRAFT, "peer", "m-3-3h6v6h-6z"),
            new Series(Entrant.JRAFT_BATCHED, "peer", "m-3-3l6 6m0-6l-6 6"),
            new Series(Entrant.JGROUPS, "other", "m0-4l4 4l-4 4l-4-4z"));

    private record Series(Entrant entrant, String style, String shape) {
        String mark(long x, long y) {
            return path(x, y, shape, style);
        }
    }

    private LatencyChart() {}

    /**
     * Draws the chart.
     *
     * @param args see the class comment
     * @throws IOException if a file cannot be read or written
     */
    public static void main(String[] args) throws IOException {
        if (args.length != 3) {
            throw new IllegalArgumentException("name the samples and the picture: bench.sh chart CSV SVG");
        }
        Files.writeString(Path.of(args[2]), draw(Files.readAllLines(Path.of(args[1]))));
    }

    private static String head(int height) {
        return String.format(Locale.ROOT, """
            <svg xmlns="http://www.w3.org/2000/svg" role="img" viewBox="0 0 688 %d" width="688"
              font-family="Arial, Helvetica, sans-serif" font-size="13" text-anchor="middle">
            <title>The median p99 of requests over their rate</title>
            <style>
              svg { --page: #fff; --ink: #1f2328; --grey: #d8dee4; --bean: #0b5cd0; --keys: #1a7f37; --peer: #bc4c00; }
              @media (prefers-color-scheme: dark) {
                svg { --page: #1b1b1f; --ink: #e6edf3; --grey: #3d424a;
                  --bean: #80b8ff; --keys: #56d364; --peer: #ffa657; }
              }
              text { fill: var(--ink); }
              .page { fill: var(--page); }
              .grid { stroke: var(--grey); }
              .limit { stroke: var(--ink); stroke-dasharray: 4 4; }
              .bean { fill: var(--bean); stroke: var(--bean); }
              .keys { fill: var(--keys); stroke: var(--keys); }
              .peer { fill: none; stroke: var(--peer); stroke-width: 1.5; }
              .other { fill: none; stroke: var(--ink); }
              .line { fill: none; stroke-width: 1; }
            </style>
            <rect width="100%%" height="100%%" class="page"/>
            """, height);
    }

    static String draw(List<String> csv) {
        List<Measurement> samples = Measurement.parse(csv).stream()
                .filter(each -> each.kind() == Kind.CLIMB)
                .toList();
        List<Load> loads =
                samples.stream().map(Measurement::load).distinct().sorted().toList();
        int height = LEGEND_HEIGHT + PANEL_HEIGHT * Math.ceilDiv(loads.size(), 2);
        StringBuilder svg = new StringBuilder(head(height));
        int x = 16;
        for (Series series : SERIES) {
            if (samples.stream().noneMatch(each -> each.entrant() == series.entrant)) {
                continue;
            }
            String title = series.entrant.title();
            svg.append(series.mark(x, 16)).append(text(x + 10, 20, "start", title));
            x += 32 + 7 * title.length();
        }
        for (int i = 0; i < loads.size(); i++) {
            Load load = loads.get(i);
            svg.append("<g transform=\"translate(" + (58 + i % 2 * PANEL_WIDTH) + " "
                            + (LEGEND_HEIGHT + 30 + i / 2 * PANEL_HEIGHT) + ")\">\n")
                    .append(text(PLOT_WIDTH / 2, -12, "middle", "p99: " + load.title))
                    .append(panel(
                            samples.stream().filter(each -> each.load() == load).toList()))
                    .append("</g>\n");
        }
        return svg + "</svg>\n";
    }

    private static String panel(List<Measurement> samples) {
        int highest = samples.stream().mapToInt(Measurement::rate).max().orElseThrow();
        int step = RATE_STEP * Math.ceilDiv(highest, RATE_STEP * STEPS_MAX);
        int rateMax = step * Math.ceilDiv(highest, step);
        StringBuilder svg = new StringBuilder();
        for (int millis : List.of(MILLIS_MIN, 15, Arrivals.SLOW_MILLIS, 150, MILLIS_MAX)) {
            svg.append(path(0, y(millis), "h" + PLOT_WIDTH, millis == Arrivals.SLOW_MILLIS ? "limit" : "grid"))
                    .append(text(-6, y(millis) + 4, "end", millis + " ms"));
        }
        for (long rate = 0; rate <= rateMax; rate += step) {
            svg.append(text(rate * PLOT_WIDTH / rateMax, PLOT_HEIGHT + 17, "middle", "" + rate / 1000));
        }
        svg.append(text(PLOT_WIDTH / 2, PLOT_HEIGHT + 35, "middle", "thousands of requests a second"));
        for (Series series : SERIES) {
            Curve curve = new Curve(samples.stream()
                    .filter(each -> each.entrant() == series.entrant)
                    .toList());
            List<String> points = new ArrayList<>();
            for (int rate : curve.rates()) {
                long x = (long) rate * PLOT_WIDTH / rateMax;
                long y = y(curve.millis(rate).median());
                points.add(x + "," + y);
                svg.append(series.mark(x, y));
            }
            if (points.size() > 1) {
                svg.append("<polyline points=\"" + String.join(" ", points) + "\" class=\"line " + series.style
                        + "\"/>\n");
            }
        }
        return svg.toString();
    }

    /** Returns the position of a time on the logarithmic axis. A time beyond the axis lies at its end. */
    private static long y(double millis) {
        double belowTop = Math.log(MILLIS_MAX / Math.clamp(millis, MILLIS_MIN, MILLIS_MAX));
        return Math.round(PLOT_HEIGHT * belowTop / Math.log((double) MILLIS_MAX / MILLIS_MIN));
    }

    private static String path(long x, long y, String steps, String style) {
        return "<path d=\"M" + x + " " + y + steps + "\" class=\"" + style + "\"/>\n";
    }

    private static String text(long x, long y, String anchor, String text) {
        return "<text x=\"" + x + "\" y=\"" + y + "\" text-anchor=\"" + anchor + "\">" + text + "</text>\n";
    }
}

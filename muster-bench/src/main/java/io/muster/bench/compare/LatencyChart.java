package io.muster.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * Draws the p99 of samples over their rate as SVG, with one panel for each load.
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

    /** The systems that are drawn. Their marks differ in shape too, for readers who cannot tell the colours apart. */
    private static final List<Series> SERIES = List.of(
            new Series(Entrant.BEAN, "bean", "m-3.5 0a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0-7 0"),
            new Series(Entrant.KEYED, "keys", "m0-4l4 7h-8z"),
            new Series(Entrant.JRAFT, "peer", "m-3-3h6v6h-6z"),
            new Series(Entrant.JRAFT_BATCHED, "peer", "m-3-3l6 6m0-6l-6 6"));

    private record Series(Entrant entrant, String style, String shape) {
        String mark(long x, long y) {
            return path(x, y, shape, style);
        }
    }

    private record Point(Entrant entrant, Load load, int rate, double millis) {
        static Point parse(String line) {
            List<String> columns = List.of(Measurement.CSV_HEADER.split(",", -1));
            String[] cells = line.toUpperCase(Locale.ROOT).split(",", -1);
            if (cells.length != columns.size()) {
                throw new IllegalArgumentException("'" + line + "' is no sample: it must have the columns " + columns);
            }
            return new Point(
                    Entrant.valueOf(cells[columns.indexOf("system")]),
                    Load.valueOf(cells[columns.indexOf("load")]),
                    Integer.parseInt(cells[columns.indexOf("rate")]),
                    Double.parseDouble(cells[columns.indexOf("p99_ms")]));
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
            <title>The p99 of writes over their rate</title>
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
              .bean { fill: var(--bean); }
              .keys { fill: var(--keys); }
              .peer { fill: none; stroke: var(--peer); stroke-width: 1.5; }
            </style>
            <rect width="100%%" height="100%%" class="page"/>
            """, height);
    }

    static String draw(List<String> csv) {
        List<Point> points = csv.stream()
                .filter(line -> !line.isBlank() && !line.equals(Measurement.CSV_HEADER))
                .map(Point::parse)
                .toList();
        List<Load> loads = points.stream().map(Point::load).distinct().toList();
        int height = LEGEND_HEIGHT + PANEL_HEIGHT * Math.ceilDiv(loads.size(), 2);
        StringBuilder svg = new StringBuilder(head(height));
        int x = 40;
        for (Series series : SERIES) {
            String title = series.entrant.title();
            svg.append(series.mark(x, 16)).append(text(x + 10, 20, "start", title));
            x += 40 + 7 * title.length();
        }
        for (int i = 0; i < loads.size(); i++) {
            Load load = loads.get(i);
            svg.append("<g transform=\"translate(" + (58 + i % 2 * PANEL_WIDTH) + " "
                            + (LEGEND_HEIGHT + 30 + i / 2 * PANEL_HEIGHT) + ")\">\n")
                    .append(text(PLOT_WIDTH / 2, -12, "middle", "p99 of " + load.title))
                    .append(panel(
                            points.stream().filter(point -> point.load == load).toList()))
                    .append("</g>\n");
        }
        return svg + "</svg>\n";
    }

    private static String panel(List<Point> points) {
        int rateMax = RATE_STEP
                * Math.ceilDiv(points.stream().mapToInt(Point::rate).max().orElseThrow(), RATE_STEP);
        StringBuilder svg = new StringBuilder();
        for (int millis : List.of(MILLIS_MIN, 15, Arrivals.SLOW_MILLIS, 150, MILLIS_MAX)) {
            svg.append(path(0, y(millis), "h" + PLOT_WIDTH, millis == Arrivals.SLOW_MILLIS ? "limit" : "grid"))
                    .append(text(-6, y(millis) + 4, "end", millis + " ms"));
        }
        for (long rate = 0; rate <= rateMax; rate += RATE_STEP) {
            svg.append(text(rate * PLOT_WIDTH / rateMax, PLOT_HEIGHT + 17, "middle", "" + rate / 1000));
        }
        svg.append(text(PLOT_WIDTH / 2, PLOT_HEIGHT + 35, "middle", "thousands of requests a second"));
        for (Series series : SERIES) {
            points.stream()
                    .filter(point -> point.entrant == series.entrant)
                    .forEach(point ->
                            svg.append(series.mark((long) point.rate * PLOT_WIDTH / rateMax, y(point.millis))));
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

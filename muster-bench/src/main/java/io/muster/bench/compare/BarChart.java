package io.muster.bench.compare;

import java.util.List;
import java.util.Locale;

/** Draws median throughputs as SVG. Each scenario is a group of bars, scaled to its longest bar. */
final class BarChart {
    private static final int WIDTH = 640;
    private static final int LEFT = 130;
    private static final int LONGEST = 420;
    private static final int LINE = 18;

    private BarChart() {}

    static String draw(String title, Results results, List<Entrant> entrants, List<Scenario> scenarios) {
        StringBuilder body = new StringBuilder(text(12, 24, "font-size=\"16\" font-weight=\"bold\"", title));
        int y = 30;
        for (Scenario scenario : scenarios) {
            y += LINE + 8;
            body.append(text(12, y, "font-weight=\"bold\"", scenario.title()));
            List<Entrant> shown = results.entrants(scenario).stream()
                    .filter(entrants::contains)
                    .toList();
            double most = shown.stream()
                    .mapToDouble(each -> median(results, each, scenario))
                    .max()
                    .orElse(1);
            for (Entrant entrant : shown) {
                y += LINE;
                double value = median(results, entrant, scenario);
                int length = (int) Math.round(LONGEST * value / most);
                body.append(text(LEFT - 8, y, "text-anchor=\"end\"", entrant.title()));
                body.append(bar(LEFT, y, length, entrant.isPeer()));
                body.append(text(LEFT + length + 6, y, "", String.format(Locale.ROOT, "%,.0f", value)));
            }
        }
        return svg(title, WIDTH, y + LINE, body);
    }

    static String svg(String title, int width, int height, CharSequence body) {
        return "<svg xmlns=\"http://www.w3.org/2000/svg\" role=\"img\" width=\"" + width + "\" height=\"" + height
                + "\" font-family=\"sans-serif\" font-size=\"12\" fill=\"#1f2328\">\n<title>" + title + "</title>\n"
                + "<rect width=\"100%\" height=\"100%\" fill=\"#ffffff\"/>\n" + body + "</svg>\n";
    }

    private static double median(Results results, Entrant entrant, Scenario scenario) {
        return results.values(entrant, scenario, Sample::perSecond).median();
    }

    /** Returns a bar beside the text whose baseline is at {@code y}. */
    static String bar(int x, int y, int length, boolean isPeer) {
        return String.format(
                Locale.ROOT,
                "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"14\" fill=\"%s\"/>%n",
                x,
                y - 11,
                length,
                isPeer ? "#9aa4af" : "#1f6feb");
    }

    static String text(int x, int y, String attributes, String text) {
        return "<text x=\"" + x + "\" y=\"" + y + "\" " + attributes + ">" + text + "</text>\n";
    }
}

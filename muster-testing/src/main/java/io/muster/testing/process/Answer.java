package io.muster.testing.process;

/**
 * A node's HTTP response, or the lack of one.
 *
 * @param code HTTP status; {@link #NOT_SENT} or {@link #LOST} if there was no response
 * @param body the response body, or a description of the failure
 */
public record Answer(int code, String body) {
    /** The code for a request that was not sent because no connection could be made. */
    public static final int NOT_SENT = -1;
    /** The code for a request whose connection closed or timed out before a response. */
    public static final int LOST = 0;

    /**
     * Returns whether the request succeeded.
     *
     * @return true for 2xx
     */
    public boolean ok() {
        return code / 100 == 2;
    }

    /**
     * Returns a field of a flat JSON object. This is a simple match for tests, not a JSON parser.
     *
     * @param name name of a number, string, boolean or null field
     * @return its text, empty if the field is absent
     */
    public String field(String name) {
        int at = body.indexOf("\"" + name + "\":");
        if (at < 0) {
            return "";
        }
        String rest = body.substring(at + name.length() + 3);
        if (rest.startsWith("\"")) {
            return rest.substring(1, rest.indexOf('"', 1));
        }
        return rest.split("[,}\\]]", 2)[0];
    }

    /**
     * Returns what this response says about the request's outcome. A 2xx status means success, and a 4xx status means
     * that the application declined the request. The request had no effect if it was not sent, or got a 503 with
     * outcome DEFINITE. It may have taken effect if its response was lost, or was a 504 with outcome UNKNOWN.
     *
     * @return the outcome, or {@link Verdict#UNEXPECTED} for any other response
     */
    public Verdict verdict() {
        String outcome = field("outcome");
        if (ok()) {
            return Verdict.OK;
        }
        if (code == NOT_SENT || (code == 503 && outcome.equals("DEFINITE"))) {
            return Verdict.DEFINITE;
        }
        if (code == LOST || (code == 504 && outcome.equals("UNKNOWN"))) {
            return Verdict.UNKNOWN;
        }
        return code / 100 == 4 ? Verdict.DECLINED : Verdict.UNEXPECTED;
    }

    @Override
    public String toString() {
        return code + " " + body;
    }
}

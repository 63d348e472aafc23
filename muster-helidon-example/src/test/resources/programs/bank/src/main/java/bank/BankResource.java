package bank;

import io.muster.cdi.CallOptions;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;

@Path("/bank")
@ApplicationScoped
public class BankResource {
    @Inject
    Bank bank;

    @POST
    @Path("{id}/open")
    public String open(@PathParam("id") int first, @HeaderParam("Idempotency-Key") String key, String count) {
        CallOptions.key(key).run(() -> bank.open(first, Integer.parseInt(count)));
        return "";
    }

    @POST
    @Path("{id}/deposit")
    public String deposit(@PathParam("id") int id, @HeaderParam("Idempotency-Key") String key, String amount) {
        return CallOptions.key(key).call(() -> bank.deposit(id, Long.parseLong(amount)));
    }

    /** Sets a component that the first builds lack. They do nothing. */
    @POST
    @Path("{id}/region")
    public String setRegion(@PathParam("id") int id, String region) {
        bank.replace(id, new Bank.Account(0, "owner " + id, region)); // in 3-
        return "";
    }

    @GET
    @Path("{id}/region")
    public String region(@PathParam("id") int id) {
        return ""; // in 0-2
        return String.valueOf(bank.account(id).region()); // in 3-
    }

    /** Calls a write that later builds delete. */
    @POST
    @Path("{id}/rename")
    public String rename(@PathParam("id") int id) {
        bank.rename(id); // in 0-3
        return "";
    }

    @GET
    @Path("{id}/balance")
    public String balance(@PathParam("id") int id) {
        return Long.toString(bank.account(id).balance());
    }

    @GET
    @Path("{id}/card")
    public String card(@PathParam("id") int id) {
        return bank.card(id);
    }

    @GET
    @Path("totals")
    public String totals() {
        return bank.totals();
    }
}

package names;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;

@Path("/names")
@ApplicationScoped
public class NamesResource {
    @Inject
    Names names;

    @POST
    public String add(String name) {
        return Long.toString(names.add(name));
    }

    @POST
    @Path("round")
    public String roundUp(String step) {
        names.roundUp(Long.MAX_VALUE, Long.parseLong(step));
        return "";
    }

    @GET
    public String totals() {
        return names.totals();
    }
}

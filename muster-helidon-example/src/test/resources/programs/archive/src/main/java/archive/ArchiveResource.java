package archive;

import io.muster.cdi.CallOptions;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;

@Path("/archive")
@ApplicationScoped
public class ArchiveResource {
    @Inject
    Archive archive;

    @POST
    @Path("fill")
    public String fill(
            @QueryParam("first") int first, @QueryParam("number") int number, @QueryParam("bytes") int bytes) {
        archive.fill(first, number, bytes);
        return "";
    }

    @POST
    @Path("count")
    public String count(@HeaderParam("Idempotency-Key") String key) {
        return Long.toString(CallOptions.key(key).call(archive::count));
    }

    @POST
    @Path("miscount")
    public String miscount() {
        System.setProperty("archive.miscount", "");
        return "";
    }

    @GET
    public String totals() {
        return archive.totals();
    }
}

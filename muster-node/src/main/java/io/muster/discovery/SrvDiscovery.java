package io.muster.discovery;

import io.muster.MusterConfig;
import io.muster.config.JdkModules;
import io.muster.spi.PeerDiscovery;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Hashtable;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.NoInitialContextException;
import javax.naming.OperationNotSupportedException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/** Finds nodes in DNS SRV records, with the JDK's DNS provider. Priority and weight are ignored. */
final class SrvDiscovery implements PeerDiscovery {
    private static final Pattern RECORD = Pattern.compile("\\d+ \\d+ ([1-9]\\d*) ([\\w.-]+)\\.");

    private static final Pattern SERVER = Pattern.compile("dns://(\\[[^\\]]+]|[^:/ ]+)(?::(\\d+))?");
    private static final int DNS_PORT = 53;

    private final String name;
    private final String server;

    /**
     * Creates a discovery that looks up the SRV records of {@code name} at the DNS server {@code server}. If {@code
     * server} is empty, the system's DNS servers are used.
     */
    SrvDiscovery(String name, String server) {
        JdkModules.require("discovery by SRV records", "jdk.naming.dns");
        this.name = name;
        this.server = server;
    }

    @Override
    @SuppressWarnings("JdkObsolete") // JNDI takes a Hashtable
    public List<String> discover(MusterConfig.Node self) throws IOException {
        try {
            DirContext dns = new InitialDirContext(new Hashtable<>(Map.of(
                    Context.INITIAL_CONTEXT_FACTORY,
                    "com.sun.jndi.dns.DnsContextFactory",
                    Context.PROVIDER_URL,
                    server.isEmpty() ? "dns:" : "dns://" + server,
                    "com.sun.jndi.dns.timeout.retries",
                    "2")));
            try {
                return addresses(dns);
            } finally {
                dns.close();
            }
        } catch (NoInitialContextException e) {
            throw new IOException("this runtime has no DNS provider: add the module jdk.naming.dns", e);
        } catch (NamingException e) {
            throw new IOException("cannot look up " + name + " (" + e + "): check the name server", e);
        }
    }

    private List<String> addresses(DirContext dns) throws NamingException, IOException {
        List<String> addresses = new ArrayList<>();
        for (String text : services(dns)) {
            Matcher record = RECORD.matcher(text);
            if (record.matches() && addresses.size() < Discovery.ADDRESSES_MAX) {
                hosts(dns, record.group(2)).forEach(host -> addresses.add(host + ":" + record.group(1)));
            }
        }
        if (addresses.isEmpty()) {
            throw new IOException(name + " has no SRV record with a target and a port: give the fully qualified name");
        }
        return addresses;
    }

    /** A UDP answer may lack records without saying so. If no server answers over TCP, it is all that there is. */
    private Set<String> services(DirContext dns) throws NamingException {
        Set<String> found = new LinkedHashSet<>(records(dns, name, "SRV"));
        // The provider has replaced an empty URL by those of the system's servers.
        for (Matcher url = SERVER.matcher(String.valueOf(dns.getEnvironment().get(Context.PROVIDER_URL)));
                !found.isEmpty() && url.find(); ) {
            try {
                int port = url.group(2) == null ? DNS_PORT : Integer.parseInt(url.group(2));
                found.addAll(SrvOverTcp.records(new InetSocketAddress(url.group(1), port), name));
                break;
            } catch (IOException e) {
                System.getLogger(SrvDiscovery.class.getName())
                        .log(Level.DEBUG, "no SRV records over TCP from " + url.group(), e);
            }
        }
        return found;
    }

    /**
     * Resolves an SRV target at the configured name server, such as Consul, whose names the system resolver may not
     * know. Returns the name itself if no server is configured or no address is found.
     */
    private List<String> hosts(DirContext dns, String target) throws NamingException {
        for (String type : server.isEmpty() ? List.<String>of() : List.of("A", "AAAA")) {
            List<String> found = records(dns, target, type);
            if (!found.isEmpty()) {
                return found;
            }
        }
        return List.of(target);
    }

    @SuppressWarnings("BanJNDI") // the names have no colon, so none is a URL, and only DNS records are read
    private static List<String> records(DirContext dns, String owner, String type) throws NamingException {
        try {
            Attribute found = dns.getAttributes(owner, new String[] {type}).get(type);
            return found == null
                    ? List.of()
                    : Collections.list(found.getAll()).stream()
                            .map(Object::toString)
                            .toList();
        } catch (NameNotFoundException | OperationNotSupportedException e) {
            // A server refuses to answer for a name outside its zones.
            return List.of();
        }
    }
}

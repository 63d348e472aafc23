import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs a cluster of a service on this machine, on Linux, macOS and Windows. It is one file, so that {@code java} runs
 * it from its source:
 *
 * <pre>
 * java LocalCluster.java [cluster.properties] start | stop    three nodes in the background, or those that were killed
 * java LocalCluster.java [cluster.properties] [1-9]           nodes that run until Ctrl-C; three by default
 * java LocalCluster.java [cluster.properties] client          a client of the running cluster, until Ctrl-C
 * </pre>
 *
 * <p>Node i serves HTTP on {@code HTTP_BASE} + i, and talks to the others on {@code CLUSTER_BASE} + i. These are
 * environment variables, with the defaults 8080 and 9992. The paths in the properties are relative to that file.
 */
public final class LocalCluster {
    private static final String HOST = "127.0.0.1";
    private static final boolean WINDOWS = File.separatorChar == '\\';
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(1);
    private static final Pattern MESSAGE = Pattern.compile("MUSTER-\\d{4}.*");

    private final Properties settings = new Properties();
    private final Map<String, Process> started = new ConcurrentHashMap<>();

    /** The number of bytes in each node's log that are from earlier runs, or that have been searched for messages. */
    private final Map<String, Long> searched = new ConcurrentHashMap<>();

    private final int httpBase = port("HTTP_BASE", 8080);
    private final int clusterBase = port("CLUSTER_BASE", 9992);
    private final Path project;
    private final Path data;

    /**
     * The agent in each node. It holds a lock while the node runs, and stops the node in an orderly way when a file
     * appears. Windows has no signal for that, and a process id may be reused.
     */
    public static final class Agent {
        private static FileChannel lock;

        private Agent() {}

        /** Called by the JVM, with the URI of the lock file. */
        public static void premain(String lockUri) throws IOException {
            Path file = Path.of(URI.create(lockUri));
            Path stop = Path.of(file.toString().replaceFirst("lock$", "stop"));
            lock = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            lock.lock();
            Thread.ofPlatform().daemon().name("local-cluster").start(() -> {
                while (!Files.exists(stop)) {
                    LockSupport.parkNanos(200_000_000);
                }
                System.exit(0);
            });
        }
    }

    private LocalCluster(Path file) throws IOException {
        require(Files.isRegularFile(file), file + " is missing: run this in the project's directory, or give its path");
        try (Reader in = Files.newBufferedReader(file)) {
            settings.load(in);
        }
        project = file.toRealPath().getParent();
        data = project.resolve(setting("data")).normalize();
    }

    /** Runs one command. */
    public static void main(String[] arguments) throws InterruptedException {
        List<String> words = new ArrayList<>(List.of(arguments));
        boolean named = !words.isEmpty() && words.getFirst().endsWith(".properties");
        try {
            LocalCluster cluster = new LocalCluster(Path.of(named ? words.removeFirst() : "cluster.properties"));
            String command = words.isEmpty() ? "3" : String.join(" ", words);
            switch (command) {
                case "start" -> cluster.startInBackground();
                case "stop" ->
                    cluster.stop(cluster.members().stream().map(i -> "n" + i).toList());
                case "client" -> cluster.runClient();
                default -> {
                    require(
                            command.matches("[1-9]"),
                            "give start, stop, client or a number of nodes between 1 and 9, not \"" + command + "\"");
                    cluster.runInForeground(Integer.parseInt(command));
                }
            }
        } catch (IllegalStateException | IOException e) {
            System.err.println("LocalCluster: " + (e instanceof IOException ? e : e.getMessage()));
            System.exit(1);
        }
    }

    private void startInBackground() throws IOException, InterruptedException {
        try {
            boolean partly = !running().isEmpty();
            startMembers(partly ? members().size() : 3);
        } catch (IllegalStateException | IOException e) {
            stop(List.copyOf(started.keySet()));
            throw e;
        }
        for (int i : members()) {
            System.out.println("n" + i + " is ready at " + url(httpBase + i) + ", process " + pid("n" + i));
        }
        printHints();
    }

    private void runInForeground(int nodes) throws IOException, InterruptedException {
        require(running().isEmpty(), "the cluster is running already: give stop, or start for its stopped nodes");
        stopAtExit("Stopped. The data is kept in " + data + "; the next start reuses it.");
        startMembers(nodes);
        System.out.println("Ready:");
        for (int i : members()) {
            printNode("n" + i, "n" + i, httpBase + i);
        }
        String shown = leader();
        System.out.println("Leader: " + shown);
        printHints();
        System.out.println("\nPress Ctrl-C to stop.");
        while (!running().isEmpty()) {
            Thread.sleep(1000);
            String now = leader();
            if (!now.equals(shown)) {
                System.out.println("Leader: " + now);
                shown = now;
            }
        }
    }

    /** Builds nothing, because the members are using the jars. */
    private void runClient() throws IOException, InterruptedException {
        List<Integer> running =
                members().stream().filter(i -> isTaken(httpBase + i)).toList();
        require(!running.isEmpty(), "no cluster is running: start one in another terminal");
        int port = httpBase + 11;
        while (isTaken(port)) {
            port++;
        }
        String name = "client-" + port;
        stopAtExit("Stopped.");
        launch(name, port, Map.of("muster.role", "client", "muster.peers", peers(running)));
        awaitReady(name, port);
        System.out.println("Ready:");
        printNode("client", name, port);
        System.out.println("\nIt has no data directory and no vote. Send it the same requests as the members.");
        System.out.println("\nPress Ctrl-C to stop.");
        System.exit(started.get(name).waitFor());
    }

    /** Starts the members that are not running. It builds only if none runs, because running nodes read the jars. */
    private void startMembers(int nodes) throws IOException, InterruptedException {
        int known = members().size();
        require(
                known == 0 || known == nodes,
                data + " belongs to a cluster of " + known + " nodes: start that many, or remove the directory");
        List<Integer> stopped = new ArrayList<>();
        for (int i = 1; i <= nodes; i++) {
            if (!isRunning("n" + i)) {
                stopped.add(i);
                for (int port : List.of(httpBase + i, clusterBase + i)) {
                    require(!isTaken(port), "port " + port + " is in use: free it, or set HTTP_BASE and CLUSTER_BASE");
                }
            }
        }
        if (stopped.size() == nodes) {
            build();
            prepareData(nodes);
        }
        System.out.println("Starting " + stopped.size() + " node(s) ...");
        for (int i : stopped) {
            Map<String, String> keys = new LinkedHashMap<>();
            keys.put("muster.node.id", "n" + i);
            keys.put("muster.node.port", Integer.toString(clusterBase + i));
            keys.put("muster.data.dir", data.resolve("n" + i).toString());
            if (nodes > 1) {
                keys.put("muster.peers", peers(members()));
            }
            launch("n" + i, httpBase + i, keys);
        }
        for (int i : members()) {
            awaitReady("n" + i, httpBase + i);
        }
    }

    /** Runs Maven, unless the settings name an output that is newer than all sources. */
    private void build() throws IOException, InterruptedException {
        Path root =
                project.resolve(settings.getProperty("build.directory", ".")).normalize();
        String output = settings.getProperty("build.output");
        if (setting("build").isEmpty() || (output != null && isCurrent(project.resolve(output), root))) {
            return;
        }
        System.out.println("Building (the first time this takes a few minutes) ...");
        List<String> command = new ArrayList<>(WINDOWS ? List.of("cmd.exe", "/c", "mvn") : List.of("mvn"));
        command.addAll(List.of(setting("build").split(" +")));
        ProcessBuilder maven =
                new ProcessBuilder(command).directory(root.toFile()).inheritIO();
        maven.environment().put("JAVA_HOME", System.getProperty("java.home"));
        require(maven.start().waitFor() == 0, "the build failed, see above");
    }

    private static boolean isCurrent(Path output, Path root) throws IOException {
        if (!Files.exists(output)) {
            return false;
        }
        FileTime built = Files.getLastModifiedTime(output);
        List<Path> inputs;
        try (Stream<Path> modules = Stream.concat(Stream.of(root), Files.list(root))) {
            inputs = modules.flatMap(module -> Stream.of(module.resolve("pom.xml"), module.resolve("src/main")))
                    .filter(Files::exists)
                    .toList();
        }
        for (Path input : inputs) {
            try (Stream<Path> newer = Files.find(
                    input,
                    Integer.MAX_VALUE,
                    (file, about) -> about.lastModifiedTime().compareTo(built) > 0)) {
                if (newer.findAny().isPresent()) {
                    return false;
                }
            }
        }
        return true;
    }

    private void prepareData(int nodes) throws IOException {
        Files.writeString(Files.createDirectories(data).resolve("nodes"), nodes + "\n");
        // The secret authenticates the nodes and encrypts their traffic. The token opens the dashboard.
        for (Path file : List.of(data.resolve("secret"), data.resolve("token"))) {
            if (!Files.exists(file) || Files.size(file) == 0) {
                Files.writeString(file, "");
                if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
                }
                byte[] random = new byte[32];
                new SecureRandom().nextBytes(random);
                Files.writeString(file, HexFormat.of().formatHex(random));
            }
        }
    }

    /** Writes a jar for each node, because a running node keeps its own open. */
    private Path writeAgent(String name) throws IOException {
        Path file = data.resolve(name + ".agent.jar");
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", Agent.class.getName());
        String agent = Agent.class.getName() + ".class";
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file), manifest);
                InputStream in = LocalCluster.class.getClassLoader().getResourceAsStream(agent)) {
            jar.putNextEntry(new JarEntry(agent));
            in.transferTo(jar);
        }
        return file;
    }

    private void launch(String name, int httpPort, Map<String, String> keys) throws IOException {
        Files.deleteIfExists(data.resolve(name + ".stop"));
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                // The default limits of the shards need this much. A node takes only what it uses.
                "-Xms64m",
                "-Xmx1g",
                "-XX:+UseSerialGC",
                // The optimizing compiler takes a third of the processor time of a start, and the nodes share the
                // cores.
                "-XX:TieredStopAtLevel=1",
                "-javaagent:" + project.relativize(writeAgent(name)) + "="
                        + data.resolve(name + ".lock").toUri(),
                "-D" + setting("http") + ".host=" + HOST,
                "-D" + setting("http") + ".port=" + httpPort,
                "-Dmuster.node.host=" + HOST,
                "-Dmuster.auth.secret-file=" + data.resolve("secret")));
        if (Runtime.version().feature() >= 26) {
            // Muster restores final fields. An older JDK rejects the option.
            command.add("--enable-final-field-mutation=ALL-UNNAMED");
        }
        keys.forEach((key, value) -> command.add("-D" + key + "=" + value));
        for (String word : setting("launch").split(" +", -1)) {
            command.add(command.getLast().equals("-cp") ? word.replace(":", File.pathSeparator) : word);
        }
        File log = data.resolve(name + ".log").toFile();
        searched.put(name, log.length());
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(project.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log));
        builder.environment().put("MUSTER_MANAGEMENT_ADMIN_TOKEN", token());
        Process process = builder.start();
        started.put(name, process);
        process.getOutputStream().close();
        Files.writeString(data.resolve(name + ".pid"), process.pid() + "\n");
    }

    private void awaitReady(String name, int port) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        while (get(port, setting("ready")).isEmpty()) {
            boolean running = isRunning(name);
            if (!running || System.nanoTime() - deadline > 0) {
                Path log = data.resolve(name + ".log");
                List<String> lines = new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
                        .lines()
                        .toList();
                lines.subList(Math.max(0, lines.size() - 20), lines.size()).forEach(System.err::println);
                throw new IllegalStateException("node " + name
                        + (running
                                ? " did not become ready; see " + url(port) + setting("ready") + " and "
                                : " exited; see ")
                        + log);
            }
            printNewMessages();
            Thread.sleep(200);
        }
    }

    /** Prints the lines with an error code that the started nodes have logged, which say why a node is not ready. */
    private void printNewMessages() throws IOException {
        for (String name : searched.keySet()) {
            try (InputStream log = Files.newInputStream(data.resolve(name + ".log"))) {
                long from = searched.get(name);
                // Latin-1 has one character for each byte, so the length of the whole lines is an offset.
                String added = new String(
                        log.skip(from) == from ? log.readAllBytes() : new byte[0], StandardCharsets.ISO_8859_1);
                byte[] lines = added.substring(0, added.lastIndexOf('\n') + 1).getBytes(StandardCharsets.ISO_8859_1);
                searched.put(name, from + lines.length);
                MESSAGE.matcher(new String(lines, StandardCharsets.UTF_8))
                        .results()
                        .forEach(message -> System.err.println(name + ": " + message.group()));
            }
        }
    }

    private void stopAtExit(String message) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            try {
                if (!started.isEmpty()) {
                    System.out.println("\nStopping ...");
                    stop(List.copyOf(started.keySet()));
                    System.out.println(message);
                }
            } catch (IOException | InterruptedException e) {
                started.values().forEach(Process::destroyForcibly);
            }
        }));
    }

    private void stop(List<String> names) throws IOException, InterruptedException {
        for (String name : names) {
            Files.writeString(data.resolve(name + ".stop"), "");
        }
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        for (String name : names) {
            while (isRunning(name) && System.nanoTime() - deadline < 0) {
                Thread.sleep(100);
            }
            if (isRunning(name)) {
                System.err.println(
                        "node " + name + " has not stopped after " + STOP_TIMEOUT.toSeconds() + " s, and is killed");
                ProcessHandle.of(pid(name)).ifPresent(ProcessHandle::destroyForcibly);
            }
            Files.deleteIfExists(data.resolve(name + ".pid"));
        }
    }

    private List<String> running() throws IOException {
        List<String> names = new ArrayList<>();
        for (int i : members()) {
            if (isRunning("n" + i)) {
                names.add("n" + i);
            }
        }
        return names;
    }

    private synchronized boolean isRunning(String name) throws IOException {
        Process own = started.get(name);
        Path file = data.resolve(name + ".lock");
        boolean alive = own != null && own.isAlive();
        if (alive || !Files.exists(file)) {
            return alive;
        }
        // Another launcher may have started the node again.
        try (FileChannel lock = FileChannel.open(file, StandardOpenOption.WRITE)) {
            return lock.tryLock() == null;
        }
    }

    /** Returns the numbers of the members of the cluster that the data directory belongs to. */
    private List<Integer> members() throws IOException {
        Path file = data.resolve("nodes");
        int nodes = Files.exists(file) ? Integer.parseInt(Files.readString(file).strip()) : 0;
        return IntStream.rangeClosed(1, nodes).boxed().toList();
    }

    private String peers(List<Integer> members) {
        return members.stream()
                .map(i -> "n" + i + "=" + HOST + ":" + (clusterBase + i))
                .collect(Collectors.joining(","));
    }

    private String leader() throws IOException {
        for (int i : members()) {
            Matcher found = Pattern.compile("\"leaderId\":\"([^\"]+)\"").matcher(get(httpBase + i, "/muster/status"));
            if (found.find()) {
                return found.group(1);
            }
        }
        return "none";
    }

    private void printNode(String label, String name, int port) throws IOException {
        System.out.println(
                "  " + label + "  " + url(port) + "  log " + data.resolve(name + ".log") + "  pid " + pid(name));
    }

    /** Prints the dashboard's link, and the file of commands to try with its placeholders filled in. */
    private void printHints() throws IOException {
        // The hints kill the leader, so the link and the commands use the other nodes.
        String leader = leader();
        List<Integer> others = new ArrayList<>(members());
        int victim = leader.matches("n[1-9]") ? Integer.parseInt(leader.substring(1)) : others.getLast();
        if (others.size() > 1) {
            others.remove(Integer.valueOf(victim));
        }
        String first = url(httpBase + others.getFirst());
        System.out.println("\nDashboard: " + first + "/muster/ui#token=" + token() + "\n");
        String text = Files.readString(project.resolve(setting("hints")))
                .replace("{first}", first)
                .replace("{last}", url(httpBase + others.getLast()))
                .replace("{all}", members().stream().map(i -> url(httpBase + i)).collect(Collectors.joining(",")))
                .replace("{leader}", "n" + victim)
                .replace("{kill}", (WINDOWS ? "taskkill /f /pid " : "kill -9 ") + pid("n" + victim));
        // A path is quoted if it has a space, so that the command can be pasted.
        System.out.print(Pattern.compile("\\{file ([^ }]+)(?: or ([^ }]+))?}")
                .matcher(text)
                .replaceAll(found -> {
                    String path = project.resolve(found.group(WINDOWS && found.group(2) != null ? 2 : 1))
                            .normalize()
                            .toString();
                    return Matcher.quoteReplacement(path.matches("[\\w.:/\\\\-]+") ? path : '"' + path + '"');
                }));
    }

    /** Returns the body of a successful response, or else an empty string. */
    private static String get(int port, String path) {
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) URI.create(url(port) + path).toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(2000);
            connection.setReadTimeout(2000);
            try (InputStream body = connection.getInputStream()) {
                return new String(body.readAllBytes(), StandardCharsets.UTF_8) + "\n";
            }
        } catch (IOException notServed) {
            return "";
        }
    }

    private static boolean isTaken(int port) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(HOST, port), 200);
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    private static String url(int port) {
        return "http://" + HOST + ":" + port;
    }

    private long pid(String name) throws IOException {
        return Long.parseLong(Files.readString(data.resolve(name + ".pid")).strip());
    }

    private String token() throws IOException {
        return Files.readString(data.resolve("token")).strip();
    }

    private String setting(String key) {
        require(settings.containsKey(key), "the properties lack the key '" + key + "'");
        return settings.getProperty(key).strip();
    }

    private static int port(String variable, int unset) {
        String text = System.getenv().getOrDefault(variable, "").strip();
        require(text.matches("\\d{0,5}"), variable + " is \"" + text + "\": give a port number");
        return text.isEmpty() ? unset : Integer.parseInt(text);
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalStateException(problem);
        }
    }
}

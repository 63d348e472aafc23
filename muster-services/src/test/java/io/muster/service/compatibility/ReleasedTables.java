package io.muster.service.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** Reads and writes the H2 scripts under {@code tables/}, which hold Muster's SQL tables and rows of a release. */
public final class ReleasedTables {
    /** The system property that names the commit whose tables the tests record. */
    public static final String RECORD = "muster.tables";

    static final Path FILES = Path.of("src/test/resources/tables");

    private ReleasedTables() {}

    /** Runs the script with this name, as the release recorded it. */
    public static void load(Connection connection, String release, String name) throws IOException, SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(Files.readString(FILES.resolve(release).resolve(name + ".sql")));
        }
    }

    /** Fails if the script exists, because the data of a release must never be rewritten. */
    public static void record(Connection connection, String name) throws IOException, SQLException {
        List<String> lines = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet script = statement.executeQuery("script simple nopasswords nosettings")) {
            while (script.next()) {
                lines.add(script.getString(1));
            }
        }
        lines.removeIf(line -> line.startsWith("--") || line.startsWith("CREATE USER"));
        Path directory = Files.createDirectories(FILES.resolve(System.getProperty(RECORD)));
        Files.write(directory.resolve(name + ".sql"), lines, StandardOpenOption.CREATE_NEW);
    }
}

package io.tenon.takeover;

import io.tenon.cli.command.CommandLine.UsageException;
import io.tenon.cli.file.ConfigFileException;
import io.tenon.cli.image.InstalledFlags;
import io.tenon.spi.command.CommandCall;
import io.tenon.spi.command.OfflineCommand;
import io.tenon.takeover.EtcdServiceSettings.TakeOver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The step of {@code take-over-etcd} that reads settings. It reads its own arguments, so that {@code tenon util} starts it without running code of the
 * folder {@code deploy}: the script runs it as root. It reads only the flags that bundles declare.
 */
public final class SettingsCommand implements OfflineCommand {
    private static final int BAD_ARGUMENTS = 128;
    private static final String HELP = """
            Usage: tenon util etcd-service-settings ENVIRONMENT_FILE HOST_NAME [OUTPUT]

            Without OUTPUT, prints the path of etcd's configuration file, if there is one.
            With OUTPUT, takes the content of that file from the standard input, writes Tenon's settings to OUTPUT,
            and prints the data directory and the certificates, one on each line.
            """;

    @Override
    public String name() {
        return "etcd-service-settings";
    }

    @Override
    public String summary() {
        return "Reads the settings of Debian's etcd.service; a step of \"tenon take-over-etcd\".";
    }

    @Override
    public boolean readsOwnArguments() {
        return true;
    }

    @Override
    public int run(CommandCall call) {
        List<String> words = call.words();
        if (words.contains("--help") || words.contains("-h")) {
            call.out().print(HELP);
            return 0;
        }
        if (words.size() < 2 || words.size() > 3) {
            call.err().print(HELP);
            return BAD_ARGUMENTS;
        }
        try {
            InstalledFlags.declare(Path.of(System.getProperty("tenon.home", ".")));
            Path file = Path.of(words.getFirst());
            var settings = new EtcdServiceSettings(Files.exists(file) ? Files.readString(file) : "", words.get(1));
            if (words.size() == 2) {
                settings.configFile().ifPresent(call.out()::println);
                return 0;
            }
            TakeOver takeOver = settings.takeOver(call.in().readNBytes(ConfigFileCopy.MAX_BYTES + 1));
            Files.writeString(Path.of(words.get(2)), takeOver.settings());
            call.out().println(takeOver.dataDirectory());
            takeOver.certificates().forEach(call.out()::println);
            return 0;
        } catch (UsageException | ConfigFileException | IOException refused) {
            String reason = refused instanceof IOException ? refused.toString() : refused.getMessage();
            call.err().println("tenon: cannot take over the settings of etcd: " + reason.replaceAll("\\p{Cc}", "?"));
            return 1;
        }
    }
}

package io.tenon.shell.command;

import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.command.OperatorCommands;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.osgi.framework.BundleException;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Provides {@link OperatorCommands} by running the shell's own commands with {@code --json}. They get their words as a list, so no script is parsed. Each
 * command is a static reference: the service is registered after the last of them, and withdrawn before the first. Thread-safe.
 */
@Component(service = OperatorCommands.class, immediate = true)
public final class SharedCommands implements OperatorCommands {
    private final CommandRegistry commands;

    @Activate
    public SharedCommands(@Reference(target = "(osgi.command.function=bundles)") Command bundles,
                          @Reference(target = "(osgi.command.function=backup)") Command backup,
                          @Reference(target = "(osgi.command.function=compare)") Command compare,
                          @Reference(target = "(osgi.command.function=deleted)") Command deleted,
                          @Reference(target = "(osgi.command.function=leases)") Command leases,
                          @Reference(target = "(osgi.command.function=slow)") Command slow,
                          @Reference(target = "(osgi.command.function=start)") Command start,
                          @Reference(target = "(osgi.command.function=stop)") Command stop,
                          @Reference(target = "(osgi.command.function=storage)") Command storage) {
        commands = new CommandRegistry(() -> List.of(bundles, backup, compare, deleted, leases, slow, start, stop, storage));
    }

    private String run(String name, String... words) throws InterruptedException {
        List<String> all = Stream.concat(Stream.of(words), Stream.of(Command.JSON)).toList();
        var noProgress = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        try {
            Command command = commands.command(name).orElseThrow();
            return command.run(new CommandArguments(command.syntax(), all, noProgress));
        } catch (Command.FailedCheck found) {
            return found.getMessage();
        } catch (CommandArguments.UsageException usage) {
            throw Refusal.of(StatusCode.INVALID_ARGUMENT, usage.getMessage()).asException();
        } catch (BundleException unresolved) {
            throw Refusal.of(StatusCode.FAILED_PRECONDITION, unresolved.getMessage()).asException();
        } catch (InterruptedException | RuntimeException unchanged) {
            throw unchanged;
        } catch (Exception failure) {
            throw new IllegalStateException("the command " + name + " has failed: " + failure.getMessage(), failure);
        }
    }

    @Override
    public String deleted() throws InterruptedException {
        return run("deleted", "--all");
    }

    @Override
    public String leases(int maxLeases) throws InterruptedException {
        return run("leases", "--limit", Integer.toString(maxLeases));
    }

    @Override
    public String lease(long id, int maxKeys) throws InterruptedException {
        return run("leases", Long.toHexString(id), "--limit", Integer.toString(maxKeys));
    }

    @Override
    public String slowRequests() throws InterruptedException {
        return run("slow");
    }

    @Override
    public String lastComparison() throws InterruptedException {
        return run("compare", CompareCommand.NO_KEYS);
    }

    @Override
    public String compareNow() throws InterruptedException {
        return run("compare", "--now", CompareCommand.NO_KEYS);
    }

    @Override
    public String storage() throws InterruptedException {
        return run("storage");
    }

    @Override
    public String bundles() throws InterruptedException {
        return run("bundles");
    }

    @Override
    public String backups() throws InterruptedException {
        return run("backup");
    }

    @Override
    public String saveBackup() throws InterruptedException {
        return run("backup", "save");
    }

    @Override
    public String verifyBackup() throws InterruptedException {
        return run("backup", "verify");
    }

    @Override
    public String startBundle(long id) throws InterruptedException {
        return run("start", Long.toString(id));
    }

    @Override
    public String stopBundle(long id) throws InterruptedException {
        return run("stop", Long.toString(id));
    }
}

package io.tenon.blackbox.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tenon.harness.ServerKind;
import io.tenon.spi.command.CommandArgument;
import io.tenon.spi.command.CommandCall;
import io.tenon.spi.command.OfflineCommand;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/**
 * Runs a command of {@code tenon util backup} in this JVM, which saves the start of a program. For further cases of a command that a test also runs as a
 * program.
 */
final class DirectBackupCall implements CommandCall {
    /** The class path of the tests, and the shipped bundle for targets that are directories. */
    private static final ClassLoader CLASSES = withDirectoryBundle();

    private final OfflineCommand command;
    private final Path target;
    private final List<String> options;
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    /**
     * @param name    the word after {@code backup}
     * @param options each is {@code --name=value}, or {@code --name} for one without a value
     */
    DirectBackupCall(String name, Path target, String... options) {
        command = providers(OfflineCommand.class).stream().filter(one -> one.name().equals("backup " + name)).findFirst().orElseThrow();
        this.target = target;
        this.options = Stream.of(options).map(option -> option.contains("=") ? option : option + "=true").toList();
    }

    private static ClassLoader withDirectoryBundle() {
        try (Stream<Path> files = Files.walk(ServerKind.image().resolve("bundles"), 2)) {
            Path jar = files.filter(file -> file.getFileName().toString().startsWith("tenon-backup-directory-")).findFirst().orElseThrow();
            return new URLClassLoader(new URL[] {jar.toUri().toURL()}, DirectBackupCall.class.getClassLoader());
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Runs a command that must succeed, and returns its standard output. */
    String ok() throws IOException {
        assertEquals(0, command.run(this), err::toString);
        return out.toString();
    }

    /** As {@link #ok}, and the standard error must be empty. */
    String okWithoutWarnings() throws IOException {
        assertEquals("", warnings());
        return out.toString();
    }

    /** Runs a command that must succeed, and returns its standard error. */
    String warnings() throws IOException {
        ok();
        return err.toString();
    }

    /** Runs a command that must fail, and returns the message. */
    String failure() {
        return assertThrows(IOException.class, () -> command.run(this)).getMessage();
    }

    @Override
    public Optional<String> value(CommandArgument argument) {
        return argument.names().isEmpty() ? Optional.of(target.toString()) : argument.names().stream().flatMap(name -> option(name).stream()).findFirst();
    }

    private Optional<String> option(String name) {
        return options.stream().filter(option -> option.startsWith(name + "=")).map(option -> option.substring(name.length() + 1)).findFirst();
    }

    @Override
    public String outputFormat() {
        return option("-w").orElse("simple");
    }

    @Override
    public List<String> words() {
        return List.of();
    }

    @Override
    public InputStream in() {
        return InputStream.nullInputStream();
    }

    @Override
    public PrintWriter out() {
        return new PrintWriter(out);
    }

    @Override
    public PrintWriter err() {
        return new PrintWriter(err);
    }

    @Override
    public void progress(String work) {
        // There is no terminal.
    }

    @Override
    public <T> List<T> providers(Class<T> contract) {
        return ServiceLoader.load(contract, CLASSES).stream().map(ServiceLoader.Provider::get).toList();
    }
}

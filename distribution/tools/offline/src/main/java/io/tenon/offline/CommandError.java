package io.tenon.offline;

import io.tenon.api.encryption.MissingKeyException;
import io.tenon.offline.store.GivenKeys;
import io.tenon.spi.command.CommandException;
import io.tenon.wal.disk.FileInUseException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * The message of a failed command, in one line, and its exit code.
 *
 * @param isOfArguments whether another command line would help
 */
record CommandError(String text, int exitCode, boolean isOfArguments) {
    private static final int ERROR = 1;
    private static final int BAD_ARGUMENTS = 128;
    private static final String PROGRAM = "tenon util ";

    static CommandError of(Throwable thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof CommandException commandException) {
                return new CommandError(commandException.getMessage(), commandException.exitCode(), false);
            }
            if (cause instanceof MissingKeyException missing) {
                return new CommandError("the data is encrypted with the key " + missing.keyId() + "; name it with " + GivenKeys.OPTION
                        + ". If member/tenon/KEYS is lost, start the member with that key before you change its directory", ERROR, false);
            }
            if (cause instanceof FileInUseException running) {
                return new CommandError(running.getMessage() + "; stop it first", ERROR, false);
            }
        }
        if (thrown instanceof ParameterException wrong && isOfCount(wrong)) {
            CommandSpec command = wrong.getCommandLine().getCommandSpec();
            String expected = switch (command.positionalParameters().size()) {
                case 0 -> " takes no arguments";
                case 1 -> " requires exactly one argument";
                default -> " requires the arguments " + String.join(" ", command.positionalParameters().stream().map(ArgSpec::paramLabel).toList());
            };
            return new CommandError(command.qualifiedName().substring(PROGRAM.length()) + expected, BAD_ARGUMENTS, true);
        }
        return new CommandError(text(thrown).lines().findFirst().orElse(thrown.getClass().getName()), ERROR, thrown instanceof ParameterException);
    }

    /** True if a command without commands of its own has got too many or too few arguments. */
    private static boolean isOfCount(ParameterException wrong) {
        return wrong.getCommandLine().getSubcommands().isEmpty() && switch (wrong) {
            case UnmatchedArgumentException _ -> true;
            case MissingParameterException less -> less.getMissing().stream().allMatch(ArgSpec::isPositional);
            default -> false;
        };
    }

    CommandError withHint(String hint) {
        return new CommandError(text + " (" + hint + ")", exitCode, isOfArguments);
    }

    /** The JDK's exceptions of files name the file alone. */
    private static String text(Throwable thrown) {
        return switch (thrown) {
            case NoSuchFileException missing -> missing.getFile() + ": no such file or directory";
            case AccessDeniedException denied -> denied.getFile() + ": permission denied";
            case FileAlreadyExistsException there -> there.getFile() + ": file exists";
            case DirectoryNotEmptyException full -> full.getMessage() + ": directory not empty";
            case NotDirectoryException file -> file.getFile() + ": not a directory";
            case UnmatchedArgumentException unknown ->
                    "unknown command \"" + unknown.getUnmatched().getFirst() + "\" for \"" + unknown.getCommandLine().getCommandSpec().qualifiedName() + "\"";
            case UncheckedIOException failure -> text(failure.getCause());
            case Error error -> error + (error.getCause() == null ? "" : ", caused by " + error.getCause());
            case Throwable other when other.getMessage() == null -> other.getClass().getSimpleName();
            case Throwable other -> other.getMessage();
        };
    }
}

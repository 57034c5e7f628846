package io.tenon.shell.command;

import com.google.protobuf.ByteString;
import io.tenon.api.Slot;
import io.tenon.api.contract.Contracts;
import io.tenon.api.history.KeyRecovery;
import io.tenon.api.history.RestoreRequest;
import io.tenon.commands.KeyPattern;
import io.tenon.commands.Times;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code tenon:restore}: sets the keys with a prefix to what they were, or copies them from a backup. */
@Component(service = Command.class, immediate = true)
@Command.Name(function = "restore")
public final class RestoreCommand extends Command {
    private static final String AT = "--at";
    private static final String REVISION = "--revision";
    private static final String FROM = "--from";
    private static final String NAMESPACE = "--namespace";
    private static final Pattern NAMESPACE_PATTERN = Pattern.compile("/.+/\\*/([^/]+)/");
    private static final Help HELP = new Help("restores the keys with a prefix from a past time or a backup", RestoreRun.usage(
            "restore PREFIX --at TIME              what would change; deleted keys come back, later values are replaced, new keys stay",
            "restore PREFIX --at TIME --yes        does it",
            "    TIME         " + Times.EXAMPLES + "; in the node's time zone",
            "                 a time before the last compaction is read from the continuous backup or a scheduled snapshot; the preview says which",
            "    --revision N in the place of --at",
            "restore --key KEY --at TIME [--yes]   the same for exactly one key",
            "restore PREFIX --from FILE [--yes]    copies keys of a snapshot; keys that exist are not changed",
            "    FILE         the whole path; the node reads it",
            "restore --namespace NAME --at TIME | --from FILE [--yes]   rolls one Kubernetes namespace back, across all kinds"), "restore /app/ --at now");

    private final KeyRecovery recovery;

    @Activate
    public RestoreCommand(@Reference(target = Slot.TARGET) Contracts contracts) {
        super(HELP, RestoreRun.options(AT + " TIME...", REVISION + " N", FROM + " FILE", NAMESPACE + " NAME"));
        recovery = contracts.slot(KeyRecovery.class);
    }

    /** How {@code deleted} prints the keys of a namespace. As a prefix it means {@value #NAMESPACE}. */
    static String namespacePattern(String namespace) {
        return "/registry/*/" + namespace + "/";
    }

    @Override
    protected String run(CommandArguments arguments) throws InterruptedException {
        RestoreRun restore = new RestoreRun(arguments);
        OptionalLong revision = arguments.number(REVISION);
        Optional<String> file = arguments.option(FROM);
        Optional<String> namespacePrefix = arguments.option(NAMESPACE).map(RestoreCommand::namespacePattern);
        ZonedDateTime now = ZonedDateTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS);
        Optional<String> time = arguments.phraseOption(AT, phrase -> Times.parse(phrase, now).isPresent(),
                namespacePrefix.or(restore::singleKey).isPresent() ? 0 : 1);
        String prefix = namespacePrefix.or(arguments::next).or(restore::singleKey)
                .orElseThrow(() -> arguments.complaint("needs a prefix, such as /app/, or " + NAMESPACE + " NAME"));
        arguments.end();
        Optional<String> namespace = Optional.of(NAMESPACE_PATTERN.matcher(prefix)).filter(Matcher::matches).map(found -> found.group(1));
        if ((time.isPresent() ? 1 : 0) + (revision.isPresent() ? 1 : 0) + (file.isPresent() ? 1 : 0) != 1) {
            throw arguments.complaint("needs one of " + AT + " TIME, " + REVISION + " N and " + FROM + " FILE");
        }
        ByteString keys = KeyPattern.key(prefix);
        String command = "restore " + namespace.map(name -> prefix.equals(namespacePattern(name)) ? NAMESPACE + " " + name : prefix)
                .orElse(keys.isEmpty() ? "\"\"" : KeyPattern.word(keys));
        if (file.isPresent()) {
            return restore.run(recovery, new RestoreRequest.Backup(Path.of(file.get()), keys), namespace, command + " " + FROM + " " + file.get());
        }
        if (revision.isPresent()) {
            return restore.run(recovery, new RestoreRequest.PastRevision(keys, revision.getAsLong()), namespace,
                    command + " " + REVISION + " " + revision.getAsLong());
        }
        Instant at = time(arguments, time.get(), now);
        // The same time again when the next command is typed, also in the hour that comes twice when summer time ends.
        return restore.run(recovery, new RestoreRequest.PastTime(keys, at), namespace, command + " " + AT + " " + at);
    }

    /** A time of day is the last one that is past. */
    static Instant time(CommandArguments arguments, String word, ZonedDateTime now) {
        return Times.parse(word, now).orElseThrow(() -> arguments.complaint("does not know the time " + word + Times.advice(word)));
    }
}

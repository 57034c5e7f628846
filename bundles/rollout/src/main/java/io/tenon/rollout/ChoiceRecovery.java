package io.tenon.rollout;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.ChoiceFiles;
import io.tenon.api.backup.SavedChoices;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.status.Problem;
import io.tenon.api.status.ProblemSource;
import io.tenon.rollout.member.ChoiceDocuments;
import io.tenon.rollout.member.MemberValues;
import io.tenon.rollout.member.StateFile;
import io.tenon.rollout.record.ChoiceSubject;
import io.tenon.rollout.record.ClusterChoices;
import io.tenon.rollout.record.ClusterChoices.Entry;
import io.tenon.rollout.record.ClusterRecord;
import io.tenon.rollout.record.RolloutView;
import io.tenon.rollout.record.SavedState;
import io.tenon.rollout.report.SetAsideProblems;
import io.tenon.spi.backup.ChoiceSource;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Takes the choices that a recovery has given to this member, and saves the cluster's choices for the next recovery (ADR 101). Owned by the agent's thread;
 * any thread may ask for the document and the problems.
 */
final class ChoiceRecovery implements ChoiceSource, ProblemSource {
    private final MemberValues values;
    private final Path restored;
    private final Path current;
    /** The last values that each member has reported. The loss of a member must not change the document. */
    private final Map<Long, Map<ChoiceSubject, String>> reported = new HashMap<>();
    private long number = -1;
    private Optional<ByteString> written = Optional.empty();
    private boolean hasAdopted;
    private volatile ClusterChoices accepted = ClusterChoices.NONE;
    private volatile Optional<ByteString> document = Optional.empty();
    private volatile Optional<Problem> failure = Optional.empty();

    ChoiceRecovery(MemberValues values) {
        this.values = values;
        Path member = values.config().dataDirectory().resolve("member");
        restored = ChoiceFiles.restored(member);
        current = ChoiceFiles.current(member);
    }

    /** True from a recovery until the member has adopted its choices. Thread-safe. */
    boolean isRestored() {
        return Files.exists(restored);
    }

    /** The end of a message about a start that cannot use the restored choices. Thread-safe. */
    String advice() {
        return "To serve without the choices and their protections, delete " + restored;
    }

    /** Makes the record of a member that has only the restored choices. All members of the recovery have it, so it is committed. */
    void restore(StateFile file) throws IOException {
        Optional<ByteString> given = file.exists() ? Optional.empty() : ChoiceFiles.read(restored);
        if (given.isPresent()) {
            ClusterChoices choices;
            try {
                choices = ChoiceDocuments.restore(SavedChoices.decode(given.get()), values.config().urls().initialAdvertisePeer().stream().map(URI::toString).toList());
            } catch (IOException unusable) {
                throw new IOException("the restored choices cannot be used (" + unusable.getMessage() + "). " + advice(), unusable);
            }
            file.write(new SavedState(new ClusterRecord(new ClusterRecord.Version(0, 1), choices, Optional.empty(), List.of()), true, Optional.empty(), Set.of(),
                    Map.of()));
        }
    }

    void onStep(RolloutAgent.State state, List<ClusterMember> members) {
        RolloutView view = state.view();
        accepted = view.record().accepted();
        reported.keySet().removeIf(id -> view.member(id).isEmpty());
        view.members().forEach(member -> member.report().ifPresent(report -> reported.put(member.id(), report.status().values())));
        long ended = view.record().nextNumber() - (view.record().running().isPresent() ? 2 : 1);
        boolean isSettled = view.record().exists() && view.own().filter(status -> status.nextNumber() == ended + 1).isPresent();
        // A trial hides the accepted choices.
        if (isSettled && (view.record().running().isEmpty() || ended != number)) {
            number = ended;
            var documents = new ChoiceDocuments(accepted, values.choices().bundles(), values.jars()::isShipped, this::isOverridden);
            document = Optional.of(new SavedChoices(ended, members.stream().flatMap(member -> member.peerUrls().stream()).sorted().toList(),
                    documents.choices()).encode());
        }
        try {
            if (!document.equals(written)) {
                ChoiceFiles.write(current, document);
                written = document;
            }
            if (!hasAdopted && isSettled && state.startObstacle().isEmpty()) {
                Files.deleteIfExists(restored);
                hasAdopted = true;
            }
            failure = Optional.empty();
        } catch (IOException unwritable) {
            failure = Optional.of(new Problem(Problem.Kind.BACKUP, "saved choices", "a recovery from this data directory would lack choices: " + unwritable));
        }
    }

    /** A choice that is in force on any member is restored, and the new members' flags decide again. */
    private boolean isOverridden(Entry entry) {
        return values.hasChangedFlag(entry) && (!entry.member().equals(ClusterChoices.ALL_MEMBERS)
                || reported.values().stream().noneMatch(inForce -> entry.value().equals(inForce.get(entry.subject()))));
    }

    @Override
    public Optional<ByteString> document() {
        return document;
    }

    @Override
    public List<Problem> problems() {
        return Stream.concat(SetAsideProblems.of(accepted).stream(), failure.stream()).toList();
    }
}

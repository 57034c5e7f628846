package io.tenon.kubernetes;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreItem.Detail;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.kubernetes.object.MalformedObjectException;
import io.tenon.kubernetes.object.ObjectFacts;
import io.tenon.kubernetes.object.ObjectKey;
import io.tenon.kubernetes.object.StoredObject;
import io.tenon.spi.history.RestorePlan;
import io.tenon.spi.history.RestorePlan.Candidate;
import io.tenon.spi.history.RestorePlan.Replanner;
import io.tenon.spi.history.RestorePlan.Role;
import io.tenon.spi.history.RestorePlan.Version;
import io.tenon.spi.history.UndoTask.ChangedKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** One object of a restore: the version that comes back, and what is decided about it. Owned by the thread of the restore. */
final class PlannedObject {
    private final Candidate candidate;
    private final Optional<ChangedKey> span;
    /** Of the last version, in which a volume is released. */
    private final ObjectFacts last;
    private ObjectFacts facts;
    private Supplier<ByteString> value;
    private String remark = "";
    private Detail detail = Detail.NONE;
    private State state = State.UNDECIDED;
    private Outcome outcome = Outcome.CREATE;
    private long seenRevision;
    private Optional<ObjectKey> absentKey = Optional.empty();
    private Optional<Replanner> replanner = Optional.empty();
    private boolean isDismissed;
    private boolean isWrittenLast;
    private Optional<String> remainder = Optional.empty();
    /** The written objects that must not be committed later than this one. */
    private final List<PlannedObject> parents = new ArrayList<>(1);

    enum State {
        UNDECIDED,
        /** Its owners are being decided. Owners may form a cycle. */
        DECIDING,
        WRITTEN,
        /** It exists, and stays as it is. */
        KEPT,
        OMITTED
    }

    /**
     * Begins with the last version.
     *
     * @param span present if a span is undone
     */
    PlannedObject(Candidate candidate, Optional<ChangedKey> span) {
        this.candidate = candidate;
        this.span = span;
        value = candidate.versions().getFirst().value();
        last = ObjectFacts.of(candidate.key(), value.get()).orElseThrow();
        facts = last;
    }

    /** Takes the last version before the deletion began, or else removes the mark. For an object that can be read. */
    void undoMark() {
        if (last.isMarked() && !chooseEarlier(candidate.versions().stream().skip(1).findFirst())) {
            Supplier<ByteString> marked = value;
            replace(() -> StoredObject.of(marked.get()).orElseThrow().withoutMark());
            remark = "its mark of deletion is removed; finalizers that had finished are missing";
        }
    }

    /** Takes the version that was the newest before a revision. Returns false if this member does not have it. */
    boolean goBackBefore(long revision) {
        return chooseEarlier(candidate.versions().stream().filter(version -> version.revision() < revision && version.replacedRevision() >= revision)
                .findFirst());
    }

    private boolean chooseEarlier(Optional<Version> version) {
        Optional<Version> readable = version.filter(one -> ObjectFacts.of(candidate.key(), one.value().get()).isPresent());
        readable.ifPresent(one -> replace(one.value()));
        return readable.isPresent();
    }

    /** For a Namespace or CRD: the revision in which its deletion began, if that is known. An encrypted one was marked when its first object went. */
    Optional<Long> markedRevision(long firstDeletion) {
        List<Version> versions = candidate.versions();
        if (last.isEncrypted()) {
            return versions.stream().map(Version::revision).filter(revision -> revision < firstDeletion).findFirst();
        }
        return last.isMarked() ? Optional.of(versions.size() > 1 ? versions.get(1).replacedRevision() : Math.min(firstDeletion, versions.getFirst().revision()))
                : Optional.empty();
    }

    /** @throws MalformedObjectException an edit has made the value unreadable */
    void replace(Supplier<ByteString> other) {
        replace(other, other.get());
    }

    /** @param computed the value that the supplier gives now, which is not kept */
    void replace(Supplier<ByteString> other, ByteString computed) {
        facts = ObjectFacts.of(candidate.key(), computed).orElseThrow(() -> new MalformedObjectException("it is damaged or too large"));
        value = other;
    }

    /** Runs a step that edits its value. Any client may have written that, and the other objects must still come back. */
    void edit(Runnable step) {
        try {
            step.run();
        } catch (MalformedObjectException malformed) {
            conflict(unreadable(malformed));
        }
    }

    static String unreadable(MalformedObjectException malformed) {
        return "it cannot be read or changed: " + malformed.getMessage();
    }

    Candidate candidate() {
        return candidate;
    }

    Optional<ChangedKey> span() {
        return span;
    }

    ObjectFacts facts() {
        return facts;
    }

    ObjectFacts last() {
        return last;
    }

    ObjectKey key() {
        return last.key();
    }

    Supplier<ByteString> value() {
        return value;
    }

    State state() {
        return state;
    }

    List<PlannedObject> parents() {
        return parents;
    }

    /** Lets a restored object be committed first. */
    void follow(Optional<PlannedObject> parent) {
        parent.filter(PlannedObject::isWritten).filter(known -> !parents.contains(known)).ifPresent(parents::add);
    }

    void writeLast() {
        isWrittenLast = true;
    }

    boolean isWrittenLast() {
        return isWrittenLast;
    }

    boolean isWritten() {
        return state == State.WRITTEN;
    }

    void beginDeciding() {
        state = State.DECIDING;
    }

    /** Lets the object be written, unless something else was decided. */
    void endDeciding() {
        state = state == State.DECIDING ? State.WRITTEN : state;
    }

    /** @param modRevision of the value that is replaced */
    void overwrite(long modRevision, RestoreItem reported) {
        seenRevision = modRevision;
        decide(state, Outcome.OVERWRITE, reported.reason(), reported.detail());
    }

    /** For an object that is written, and still does not end as asked. */
    void remainsInConflict(String reason) {
        remainder = Optional.of(reason);
    }

    /** The second item of such an object. */
    Optional<RestoreItem> remainder() {
        return remainder.map(reason -> new RestoreItem(candidate.key(), candidate.kind(), Outcome.CONFLICT, reason));
    }

    /** @param other decides if the key is changed or created before this object is written */
    void replanBy(Replanner other) {
        replanner = Optional.of(other);
    }

    /** Changes the value that is written, also if the write has to be planned again. */
    void adjust(UnaryOperator<ByteString> change) {
        Supplier<ByteString> planned = value;
        replace(() -> change.apply(planned.get()));
        replanner = replanner.map(original -> stored -> {
            RestorePlan.Replanned again = original.replan(stored);
            return new RestorePlan.Replanned(again.item(), again.value().map(change));
        });
    }

    void requireAbsent(ObjectKey other) {
        absentKey = Optional.of(other);
    }

    void keep(Outcome kept, String reason) {
        keep(kept, reason, Detail.NONE);
    }

    void keep(Outcome kept, String reason, Detail typed) {
        decide(State.KEPT, kept, reason, typed);
    }

    void leaveOut(String reason) {
        decide(State.OMITTED, Outcome.SKIP, reason, Detail.NONE);
    }

    /** Leaves out an object whose absence is not a part of the accident. Kubernetes makes no new one. */
    void dismiss(String reason) {
        leaveOut(reason);
        isDismissed = true;
    }

    boolean isDismissed() {
        return isDismissed;
    }

    void conflict(String reason) {
        conflict(reason, Detail.NONE);
    }

    void conflict(String reason, Detail typed) {
        decide(State.OMITTED, Outcome.CONFLICT, reason, typed);
    }

    private void decide(State decided, Outcome reported, String reason, Detail typed) {
        state = decided;
        outcome = reported;
        remark = reason;
        detail = typed;
    }

    RestoreItem item() {
        return new RestoreItem(candidate.key(), candidate.kind(), outcome, remark, detail);
    }

    RestorePlan.Write write() {
        Role role = key().is(ObjectKey.IP_ADDRESSES) ? Role.DERIVED : facts.isMarked() ? Role.TRANSIENT : Role.OBJECT;
        return new RestorePlan.Write(item(), value, seenRevision, absentKey.map(ObjectKey::bytes), role, replanner);
    }
}

package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.RefusedException;
import io.tenon.api.history.DecodedValue;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.kv.KeyPrefix;
import io.tenon.commands.KeyPattern;
import io.tenon.spi.history.KeyInterpreter;
import io.tenon.spi.history.RestorePlan;
import io.tenon.spi.history.UndoTask;
import io.tenon.spi.history.UndoTask.ChangedKey;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** An interpreter for an installation below another prefix than its own. It replaces the prefix of all keys, in both directions. Thread-safe. */
record RelocatedInterpreter(KeyInterpreter original, ByteString prefix) implements KeyInterpreter {

    private ByteString in(ByteString key) {
        return original.prefix().concat(key.substring(prefix.size()));
    }

    private KeyValue in(KeyValue stored) {
        return stored.toBuilder().setKey(in(stored.getKey())).build();
    }

    private UndoTask in(UndoTask task) {
        return new UndoTask(task.firstRevision(), task.keys().stream().map(key ->
                new ChangedKey(in(key.key()), key.kind(), key.before(), key.versions(), key.createRevision(), key.deletedRevision())).toList(), task.created());
    }

    private KeyReader in(KeyReader keys) {
        return new KeyReader() {
            @Override
            public Optional<KeyValue> get(ByteString key) {
                return keys.get(out(key)).map(stored -> stored.toBuilder().setKey(key).build());
            }

            @Override
            public void scan(ByteString folder, Consumer<KeyValue> visitor) {
                keys.scan(out(folder), stored -> visitor.accept(in(stored)));
            }
        };
    }

    private ByteString out(ByteString key) {
        return key.startsWith(original.prefix()) ? prefix.concat(key.substring(original.prefix().size())) : key;
    }

    private KeyRange out(KeyRange range) {
        return new KeyRange(out(range.from()), range.to().startsWith(original.prefix()) ? out(range.to()) : KeyPrefix.end(prefix));
    }

    private RestoreItem out(RestoreItem item) {
        return new RestoreItem(out(item.key()), item.kind(), item.outcome(), item.reason(), item.detail());
    }

    private List<RestoreItem> out(List<RestoreItem> items) {
        return items.stream().map(this::out).toList();
    }

    private RestorePlan.Write out(RestorePlan.Write write) {
        return new RestorePlan.Write(out(write.item()), write.value(), write.seenRevision(), write.absentKey().map(this::out), write.role(),
                write.replanner().map(replanner -> present -> {
                    RestorePlan.Replanned again = replanner.replan(in(present));
                    return new RestorePlan.Replanned(out(again.item()), again.value());
                }));
    }

    private RestorePlan out(RestorePlan plan) {
        return new RestorePlan(plan.stages().stream().map(stage -> new RestorePlan.Stage(stage.pause(),
                stage.units().stream().map(unit -> unit.stream().map(this::out).toList()).toList(), stage.isCleanup())).toList(),
                out(plan.kept()), out(plan.omitted()), plan.notes());
    }

    private RestorePlan planned(Supplier<RestorePlan> planner) {
        try {
            return out(planner.get());
        } catch (RefusedException refused) {
            throw Refusal.of(refused.refusal().code(), "in the cluster " + KeyPattern.word(prefix) + ": " + refused.refusal().text()).asException();
        }
    }

    /** The id gets the whole key, as {@link DeletedGroups.Group#titleKey} reads it. */
    private Action out(Action action) {
        int key = action.id().indexOf(' ') + 1;
        return new Action(action.id().substring(0, key) + prefix.toStringUtf8() + action.id().substring(key), action.title(), action.namespace());
    }

    @Override
    public Set<ByteString> privatePrefixes() {
        return original.privatePrefixes().stream().map(this::out).collect(Collectors.toSet());
    }

    @Override
    public Optional<String> kind(KeyValue stored) {
        return original.kind(in(stored));
    }

    @Override
    public Phase phase(KeyValue stored) {
        return original.phase(in(stored));
    }

    @Override
    public List<KeyRange> slowlyDeleted(KeyReader keys) {
        return original.slowlyDeleted(in(keys)).stream().map(this::out).toList();
    }

    @Override
    public List<KeyRange> followed(KeyReader keys) {
        return original.followed(in(keys)).stream().map(this::out).toList();
    }

    @Override
    public boolean mayBeInDeletion(KeyValue stored, KeyReader keys) {
        return original.mayBeInDeletion(in(stored), in(keys));
    }

    @Override
    public Optional<Action> action(KeyValue deleted, KeyReader before) {
        return original.action(in(deleted), in(before)).map(this::out);
    }

    @Override
    public boolean isRoutine(KeyValue deleted, KeyReader before) {
        return original.isRoutine(in(deleted), in(before));
    }

    @Override
    public boolean isInNamespace(KeyValue stored, String namespace) {
        return original.isInNamespace(in(stored), namespace);
    }

    @Override
    public boolean isInRelease(KeyValue stored, String namespace, String name) {
        return original.isInRelease(in(stored), namespace, name);
    }

    @Override
    public boolean mayBeInRelease(KeyValue stored, String namespace, String name) {
        return original.mayBeInRelease(in(stored), namespace, name);
    }

    @Override
    public List<RestoreItem> differences(UndoTask task, KeyReader now) {
        return out(original.differences(in(task), in(now)));
    }

    @Override
    public Optional<String> delay(ByteString key, Supplier<ByteString> value, KeyReader now) {
        return original.delay(in(key), value, in(now));
    }

    @Override
    public List<String> risks(List<RestoreItem> written) {
        return original.risks(written.stream()
                .map(item -> new RestoreItem(in(item.key()), item.kind(), item.outcome(), item.reason(), item.detail())).toList());
    }

    @Override
    public List<String> comparableTexts(KeyValue before, KeyValue after) {
        return original.comparableTexts(in(before), in(after));
    }

    @Override
    public Change change(KeyValue before, KeyValue after) {
        return original.change(in(before), in(after));
    }

    @Override
    public boolean sharesRevision(ByteString first, ByteString second) {
        return original.sharesRevision(in(first), in(second));
    }

    @Override
    public Optional<String> lostChange(KeyValue written, KeyValue present) {
        return original.lostChange(in(written), in(present));
    }

    @Override
    public Retention retention(KeyValue stored) {
        return original.retention(in(stored));
    }

    @Override
    public boolean isPlainSecret(KeyValue stored) {
        return original.isPlainSecret(in(stored));
    }

    @Override
    public boolean needsOwnRevision(KeyValue stored) {
        return original.needsOwnRevision(stored);
    }

    @Override
    public boolean isOwnValue(ByteString value) {
        return original.isOwnValue(value);
    }

    @Override
    public Optional<ByteString> installationKey() {
        return original.installationKey();
    }

    @Override
    public Optional<DecodedValue> decode(ByteString value) {
        return original.decode(value);
    }

    @Override
    public Optional<String> summarize(ByteString value) {
        return original.summarize(value);
    }

    @Override
    public RestorePlan plan(RestorePlan.Task task, KeyReader now) {
        return planned(() -> original.plan(new RestorePlan.Task(task.purpose(), task.namespace(), task.firstRevision(), task.candidates().stream()
                .map(candidate -> new RestorePlan.Candidate(in(candidate.key()), candidate.kind(), candidate.versions())).toList()), in(now)));
    }

    @Override
    public RestorePlan planUndo(UndoTask task, KeyReader now) {
        return planned(() -> original.planUndo(in(task), in(now)));
    }
}

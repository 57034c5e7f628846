package io.tenon.rollout.member;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.NameList;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.deploy.BundleName;
import io.tenon.rollout.code.SignedJars;
import io.tenon.rollout.record.ChoiceSubject;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The choices that this member refuses, whoever asks for them.
 *
 * @param locked the words of {@code --tenon-rollout-locked}
 */
public record MemberPolicy(Set<String> locked, boolean acceptsCode) {
    private static final String LOCK_FLAG = "tenon-rollout-locked";
    /** Marks the lock of a flag or bundle that the member does not have yet. */
    private static final String FUTURE = "future:";
    /** A member can start without these, so the plan of bundles allows their stop. On all members, it would end the service or lock the operator out. */
    private static final Set<String> NEVER_STOPPED = Set.of("listener", "api-grpc", "watch", "transport-http", "shell", "rollout");

    public static MemberPolicy of(NodeConfig config, SignedJars jars) {
        return new MemberPolicy(locks(config), jars.acceptsCode());
    }

    /** The words of the flag, which has the grammar of other protections. Each is a name, or {@link #FUTURE} and a name. */
    public static Set<String> locks(NodeConfig config) {
        return NameList.prefixes(LOCK_FLAG, config.text(LOCK_FLAG)).stream().map(word -> word.replaceFirst("^(" + FUTURE + ")?--", "$1"))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** @param value empty for the removal of a choice */
    Optional<String> refusal(ChoiceSubject subject, Optional<String> value) {
        Optional<String> lock = lock(subject);
        if (lock.isPresent()) {
            return Optional.of(subject + " is locked by --" + LOCK_FLAG + "=" + lock.get());
        }
        return switch (subject.kind()) {
            case SETTING -> TravelRules.refusal(subject.name(), value.orElse(""));
            case STATE -> value.filter(state -> state.equals(ChoiceSubject.STOPPED) && NEVER_STOPPED.contains(subject.name()))
                    .map(_ -> "no rollout stops " + subject.name() + ", because clients or the operator need it; stop it in the shell of one member");
            case JAR -> value.filter(_ -> !acceptsCode).map(_ -> "this member accepts no jar, because it has no --tenon-rollout-signers-file");
            case ENGINE, RELEASE -> Optional.empty();
        };
    }

    boolean isLocked(ChoiceSubject subject) {
        return lock(subject).isPresent();
    }

    private Optional<String> lock(ChoiceSubject subject) {
        return locked.stream().sorted().filter(word -> covers(word.replaceFirst("^" + FUTURE, ""), subject)).findFirst();
    }

    /** A locked flag would be useless if its bundle could be stopped or replaced, and a locked bundle if its flags could change. */
    private static boolean covers(String word, ChoiceSubject subject) {
        return switch (subject.kind()) {
            case SETTING -> word.equals(subject.name()) || bundlesOf(subject.name()).anyMatch(word::equals);
            case STATE, JAR -> bundlesOf(word).anyMatch(bundle -> subject.name().equals(bundle) || subject.name().startsWith(bundle + "-"));
            case ENGINE -> word.equals("storage");
            case RELEASE -> false;
        };
    }

    /** The word itself, and the bundles that declare a flag of that name or start with it. A bundle such as backup-s3 counts as a part of backup. */
    private static Stream<String> bundlesOf(String word) {
        Stream<String> started = DeclaredFlags.bundles().stream().filter(declared -> declared.startingFlags().contains(word)).map(BundleFlags::bundle);
        return Stream.of(Stream.of(word), DeclaredFlags.owner(word).stream(), DeclaredFlags.switchedBy(word).stream(), started).flatMap(names -> names);
    }

    /**
     * Why this member must not run with its locks: one of them locks nothing, and so is probably misspelled (ADR 58).
     *
     * @param bundles all that the member has, whether they run or not
     */
    public Optional<String> refusalOfLocks(Set<String> flags, List<BundleName> bundles) {
        List<ChoiceSubject> subjects = Stream.of(Stream.of(ChoiceSubject.ENGINE), flags.stream().map(ChoiceSubject::setting),
                bundles.stream().map(BundleName::text).map(ChoiceSubject::state)).flatMap(kind -> kind).toList();
        return locked.stream().sorted().filter(word -> !word.startsWith(FUTURE) && subjects.stream().noneMatch(subject -> covers(word, subject))).findFirst()
                .map(word -> "--" + LOCK_FLAG + " has " + word + ", which is neither a flag nor a bundle of this member, and so locks nothing. Correct it, or "
                        + "write " + FUTURE + word + " for a flag or bundle that a rollout may bring");
    }
}

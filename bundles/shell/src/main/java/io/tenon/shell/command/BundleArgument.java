package io.tenon.shell.command;

import io.tenon.api.deploy.BundleName;
import io.tenon.shell.text.Cell;
import io.tenon.shell.text.Report;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;

/** The common part of commands about one bundle: finds it by its name and reports on it. */
final class BundleArgument {
    /** For the manuals. */
    static final String USAGE = "BUNDLE is a name or a number that the command bundles lists. The symbolic name and the name of the jar work, too.";

    private final BundleContext context;

    BundleArgument(BundleContext context) {
        this.context = context;
    }

    Bundle require(CommandArguments arguments, String word) {
        return find(arguments, word).orElseThrow(() -> unknown(arguments, word));
    }

    String name(Bundle bundle) {
        return new BundleNames(context).name(bundle);
    }

    List<Bundle> called(String word) {
        return new BundleNames(context).called(word);
    }

    /** For programs: the bundle's symbolic name, and the name that operators use. */
    Report report(Bundle bundle) {
        return report(BundleInfo.symbolicName(bundle), name(bundle));
    }

    static Report report(String symbolicName, String name) {
        return new Report().fact("bundle", Cell.of(symbolicName)).fact("name", Cell.of(name));
    }

    static String next(CommandArguments arguments) {
        return arguments.next().orElseThrow(() -> arguments.complaint("which bundle?"));
    }

    /** @throws IllegalArgumentException if more than one bundle has this name */
    Optional<Bundle> find(CommandArguments arguments, String word) {
        List<Bundle> called = called(word);
        if (called.size() > 1) {
            throw arguments.complaint(word + " may be " + called.stream().map(bundle -> BundleInfo.symbolicName(bundle) + " (" + bundle.getBundleId() + ")")
                    .collect(Collectors.joining(" or ")) + ", say which by the number");
        }
        return called.stream().findFirst();
    }

    /** Names of Tenon's own bundles by their loggers. */
    Map<String, String> byLogger() {
        BundleNames names = new BundleNames(context);
        return Stream.of(context.getBundles()).filter(BundleInfo::isTenons).collect(Collectors.toMap(BundleInfo::logger, names::name, (one, _) -> one));
    }

    IllegalArgumentException unknown(CommandArguments arguments, String word) {
        return unknown(arguments, word, List.of());
    }

    /** @param available bundles that are not installed, but may have been meant */
    IllegalArgumentException unknown(CommandArguments arguments, String word, List<BundleName> available) {
        List<String> nearest = new BundleNames(context).nearest(word, available);
        return arguments.complaint("there is no bundle " + word + (nearest.isEmpty() ? "" : "; the nearest: " + String.join(", ", nearest)));
    }

    List<String> names() {
        return new BundleNames(context).names();
    }
}

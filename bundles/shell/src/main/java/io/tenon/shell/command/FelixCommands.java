package io.tenon.shell.command;

import io.tenon.api.Slot;
import io.tenon.api.deploy.BundleChoices.Origin;
import io.tenon.api.deploy.Deployments;
import io.tenon.api.deploy.PlannedBundle.RunState;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Descriptor;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.startlevel.FrameworkStartLevel;
import org.osgi.framework.wiring.FrameworkWiring;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Takes the place of Felix's commands on bundles, by a higher service ranking. The originals take only numbers, change the framework without the kernel's
 * supervision, and return a failure as text. Those that only read still format the answers. Gogo calls the public methods by their names. Thread-safe.
 */
@Component(service = FelixCommands.class, immediate = true, property = {"service.ranking:Integer=100", "osgi.command.scope=felix",
    "osgi.command.function=lb", "osgi.command.function=headers", "osgi.command.function=inspect", "osgi.command.function=which",
    "osgi.command.function=install", "osgi.command.function=uninstall", "osgi.command.function=start", "osgi.command.function=stop",
    "osgi.command.function=update", "osgi.command.function=refresh", "osgi.command.function=resolve", "osgi.command.function=bundlelevel",
    "osgi.command.function=frameworklevel", "osgi.command.function=help", "osgi.command.function=list"})
public final class FelixCommands {
    private static final String ORIGINALS = "org.apache.felix.gogo.command";
    private static final long REFRESH_TIMEOUT_SECONDS = 30;

    private final BundleContext context;
    private final BundleArgument bundles;
    private final BundleActions actions;
    private final Deployments deployments;

    @Activate
    public FelixCommands(BundleContext context, @Reference BundleActions actions, @Reference(target = Slot.TARGET) Deployments deployments) {
        this.context = context;
        bundles = new BundleArgument(context);
        this.actions = actions;
        this.deployments = deployments;
    }

    private static CommandArguments parse(String command, CommandSession session, Object[] words, String... switches) {
        // A script may pass the bundles themselves.
        List<?> plain = Stream.of(words).flatMap(word -> switch (word) {
            case Object[] several -> Stream.of(several);
            case Collection<?> several -> several.stream();
            case null, default -> Stream.of(word);
        }).map(word -> word instanceof Bundle bundle ? String.valueOf(bundle.getBundleId()) : String.valueOf(word)).toList();
        CommandArguments arguments = CommandArguments.of(new CommandArguments.Syntax("felix:" + command, List.of(switches)), plain, session);
        if (arguments.wantsJson()) {
            throw arguments.complaint("does not know " + Command.JSON);
        }
        return arguments;
    }

    private List<Bundle> anyBundles(CommandArguments arguments) {
        return arguments.rest().stream().map(word -> bundles.require(arguments, word)).distinct().toList();
    }

    private List<Bundle> someBundles(CommandArguments arguments) {
        return atLeastOne(arguments, "bundle", anyBundles(arguments));
    }

    private static <T> List<T> atLeastOne(CommandArguments arguments, String kind, List<T> given) {
        if (given.isEmpty()) {
            throw arguments.complaint("which " + kind + "?");
        }
        return given;
    }

    /** Felix's own help ignores the ranking, and describes any one of the commands that have the same name. */
    @Descriptor("help [COMMAND]: lists all commands, or describes one")
    public String help(CommandSession session, Object[] words) throws Exception {
        CommandArguments arguments = parse("help", session, words);
        Optional<String> command = arguments.next();
        arguments.end();
        Optional<String> own = command.map(name -> name.replaceFirst("^felix:", "")).flatMap(name -> Stream.of(FelixCommands.class.getMethods())
                .filter(method -> method.getName().equals(name) && method.isAnnotationPresent(Descriptor.class))
                .map(method -> method.getAnnotation(Descriptor.class).value()).findFirst());
        return own.isPresent() ? own.get() : callOriginal("help", command.stream().toArray());
    }

    @Descriptor("lb [-l|-s|-u] [BUNDLE]: lists the installed bundles, or those with this id, name or part of a name")
    public String lb(CommandSession session, Object[] words) throws Exception {
        CommandArguments arguments = parse("lb", session, words, "-l", "--location", "-s", "--symbolicname", "-u", "--updatelocation");
        boolean location = arguments.flag("-l") || arguments.flag("--location");
        boolean symbolicName = arguments.flag("-s") || arguments.flag("--symbolicname");
        boolean updateLocation = arguments.flag("-u") || arguments.flag("--updatelocation");
        Optional<String> word = arguments.next();
        arguments.end();
        if (Collections.frequency(List.of(location, symbolicName, updateLocation), true) > 1) {
            throw arguments.complaint("takes only one of -l, -s and -u");
        }
        String all = listBundles(location, symbolicName, updateLocation);
        if (word.isEmpty()) {
            return all;
        }
        String matching = listBundles(location, symbolicName, updateLocation, word.get());
        if (matching.contains("|") && !word.get().matches("[0-9]+")) {
            return matching;
        }
        String id = bundles.require(arguments, word.get()).getBundleId() + "|";
        return all.lines().filter(line -> !line.matches(" *[0-9]+\\|.*") || line.stripLeading().startsWith(id)).collect(Collectors.joining("\n"));
    }

    /** Without this, the name would mean {@code scr:list}. Users of Karaf expect bundles. */
    @Descriptor("list [-l|-s|-u] [BUNDLE]: the same as lb; scr:list lists the components")
    public String list(CommandSession session, Object[] words) throws Exception {
        return lb(session, words);
    }

    /** Felix's list fails if a bundle is uninstalled meanwhile. */
    private String listBundles(Object... options) throws Exception {
        while (true) {
            Bundle[] listed = context.getBundles();
            try {
                return callOriginal("lb", options);
            } catch (IllegalArgumentException failure) {
                if (Stream.of(listed).noneMatch(bundle -> bundle.getState() == Bundle.UNINSTALLED)) {
                    throw failure;
                }
            }
        }
    }

    @Descriptor("headers [BUNDLE...]: shows the manifests")
    public String headers(CommandSession session, Object[] words) throws Exception {
        return callOriginal("headers", (Object) anyBundles(parse("headers", session, words)).toArray(Bundle[]::new));
    }

    @Descriptor("inspect capability|requirement NAMESPACE [BUNDLE...]: shows the wiring; a namespace is service or osgi.wiring.package, for example")
    public String inspect(CommandSession session, Object[] words) throws Exception {
        CommandArguments arguments = parse("inspect", session, words);
        String direction = arguments.next().filter(word -> "capability".startsWith(word) || "requirement".startsWith(word))
                .orElseThrow(() -> arguments.complaint("begins with capability or requirement"));
        String namespace = arguments.next().orElseThrow(() -> arguments.complaint("needs a namespace, such as service"));
        return callOriginal("inspect", direction, namespace, anyBundles(arguments).toArray(Bundle[]::new));
    }

    @Descriptor("which BUNDLE CLASS: shows from where the bundle loads a class")
    public String which(CommandSession session, Object[] words) throws Exception {
        CommandArguments arguments = parse("which", session, words);
        Bundle bundle = bundles.require(arguments, BundleArgument.next(arguments));
        String type = arguments.next().orElseThrow(() -> arguments.complaint("which class?"));
        arguments.end();
        String answer = callOriginal("which", bundle, type);
        try {
            bundle.loadClass(type);
            return answer;
        } catch (ClassNotFoundException absent) {
            throw new Command.FailedCheck(answer);
        }
    }

    /** Felix's commands have no interface, and their package is private. */
    private String callOriginal(String command, Object... arguments) throws Exception {
        ServiceReference<?> reference = Stream.of(context.getAllServiceReferences(null, "(osgi.command.function=" + command + ")"))
                .filter(one -> BundleInfo.symbolicName(one.getBundle()).equals(ORIGINALS)).findFirst()
                .orElseThrow(() -> new BundleException(command + " needs the bundle " + ORIGINALS + ", which does not run"));
        Object service = context.getService(reference);
        try {
            return String.valueOf(Stream.of(service.getClass().getMethods())
                    .filter(method -> method.getName().equals(command) && method.getParameterCount() == arguments.length).findFirst().orElseThrow()
                    .invoke(service, arguments));
        } catch (InvocationTargetException failed) {
            throw failed.getCause() instanceof Exception cause ? cause : failed;
        } finally {
            context.ungetService(reference);
        }
    }

    @Descriptor("install JAR...: installs bundles from paths or URLs until the node's next start, without starting them")
    public String install(CommandSession session, Object[] words) throws BundleException, IOException {
        CommandArguments arguments = parse("install", session, words);
        List<String> ids = new ArrayList<>();
        for (String word : atLeastOne(arguments, "jar", arguments.rest())) {
            ids.add(String.valueOf(installJar(arguments, word).getBundleId()));
        }
        return (ids.size() == 1 ? "Bundle ID: " : "Bundle IDs: ") + String.join(", ", ids);
    }

    private Bundle installJar(CommandArguments arguments, String word) throws BundleException, IOException {
        try (JarArgument jar = JarArgument.open(arguments, word)) {
            String name = jar.symbolicName();
            // As in Felix, a second installation of a file returns the bundle.
            if (actions.plan().find(name).filter(known -> known.now().state() != RunState.ABSENT && known.now().file().equals(jar.file())).isEmpty()) {
                BundleActions.require(actions.choices().install(jar.file()));
            }
            return bundles.require(arguments, name);
        }
    }

    @Descriptor("uninstall BUNDLE...: removes bundles until the node's next start")
    public void uninstall(CommandSession session, Object[] words) throws BundleException, InterruptedException {
        CommandArguments arguments = parse("uninstall", session, words);
        List<Bundle> targets = someBundles(arguments);
        for (Bundle bundle : targets) {
            if (bundle.getBundleId() == 0 || BundleActions.runsShell(bundle)) {
                throw new BundleException(bundles.name(bundle) + " is not uninstalled, because only a restart could bring it back; stop it instead");
            }
            if (!actions.plan().isEssential(bundle)) {
                actions.confirmStop(arguments, bundle);
            }
        }
        for (Bundle bundle : targets) {
            actions.uninstall(bundle);
        }
    }

    @Descriptor("felix:start BUNDLE|JAR...: starts bundles until the node's next start, and installs a jar first")
    public void start(CommandSession session, Object[] words) throws BundleException, IOException {
        CommandArguments arguments = parse("start", session, words, "-t", "--transient", "-p", "--policy");
        // Every start is transient, and eager because of its self-check.
        List.of("-t", "--transient", "-p", "--policy").forEach(arguments::flag);
        for (String word : atLeastOne(arguments, "bundle", arguments.rest())) {
            if (word.contains("/") || word.contains(":")) {
                actions.start(installJar(arguments, word), Origin.TEMPORARY);
            } else {
                actions.start(arguments, bundles, word, Origin.TEMPORARY);
            }
        }
    }

    @Descriptor("felix:stop BUNDLE...: stops bundles until the node's next start")
    public void stop(CommandSession session, Object[] words) throws BundleException, InterruptedException {
        CommandArguments arguments = parse("stop", session, words, "-t", "--transient");
        List.of("-t", "--transient").forEach(arguments::flag);
        List<Bundle> targets = someBundles(arguments);
        for (Bundle bundle : targets) {
            actions.confirmStop(arguments, bundle);
        }
        for (Bundle bundle : targets) {
            actions.stop(arguments, bundle, Origin.TEMPORARY);
        }
    }

    @Descriptor("felix:update BUNDLE [JAR]: replaces a bundle until the node's next start; a version that fails is rolled back")
    public String update(CommandSession session, Object[] words) throws BundleException, IOException {
        CommandArguments arguments = parse("update", session, words);
        String name = BundleInfo.symbolicName(bundles.require(arguments, BundleArgument.next(arguments)));
        Optional<String> location = arguments.next();
        arguments.end();
        if (location.isEmpty()) {
            return BundleActions.require(deployments.update(name));
        }
        try (JarArgument jar = JarArgument.open(arguments, location.get())) {
            return BundleActions.require(actions.choices().update(name, jar.file(), Origin.TEMPORARY));
        }
    }

    @Descriptor("refresh [BUNDLE...]: stops, rewires and starts these bundles and those that use their packages")
    public String refresh(CommandSession session, Object[] words) throws BundleException, InterruptedException {
        CommandArguments arguments = parse("refresh", session, words);
        BundleActions.require(actions.choices().awaitChanges());
        List<Bundle> named = anyBundles(arguments);
        Collection<Bundle> targets = named.isEmpty() ? wiring().getRemovalPendingBundles() : named;
        List<Bundle> affected = Stream.concat(targets.stream(), wiring().getDependencyClosure(targets).stream().sorted()).distinct().toList();
        if (affected.isEmpty()) {
            return "no bundle needs a refresh";
        }
        for (Bundle bundle : affected) {
            requireRefreshable(bundle);
        }
        List<Bundle> running = affected.stream().filter(bundle -> bundle.getState() == Bundle.ACTIVE).toList();
        for (Bundle bundle : running) {
            String warning = BundleActions.stopWarning(bundle, actions.plan(), actions.impact());
            arguments.confirm(warning.isEmpty() ? "" : "The refresh stops " + bundles.name(bundle) + " for a moment. " + warning);
        }
        String answer = "refreshed " + names(affected);
        try {
            for (Bundle bundle : running.reversed()) {
                actions.stop(arguments, bundle, Origin.TEMPORARY);
            }
            var refreshed = new CountDownLatch(1);
            wiring().refreshBundles(targets, _ -> refreshed.countDown());
            if (!refreshed.await(REFRESH_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new BundleException("the refresh has not ended within " + REFRESH_TIMEOUT_SECONDS + " s");
            }
        } finally {
            startAgain(running);
        }
        return answer;
    }

    private void requireRefreshable(Bundle bundle) throws BundleException {
        if (List.of(BundlePlan.KERNEL, BundlePlan.LIBRARIES).contains(actions.plan().role(bundle))) {
            throw new BundleException("the refresh would stop " + bundles.name(bundle) + ", but a running node keeps its kernel and libraries; restart it");
        }
        if (BundleActions.runsShell(bundle)) {
            throw new BundleException("the refresh would stop the shell that runs it; 'update shell' loads that bundle again");
        }
    }

    /** The failure of one bundle does not leave the others stopped. */
    private void startAgain(List<Bundle> stopped) throws BundleException {
        List<String> failures = new ArrayList<>();
        for (Bundle bundle : stopped) {
            try {
                actions.start(bundle, Origin.TEMPORARY);
            } catch (BundleException failure) {
                failures.add(failure.getMessage());
            }
        }
        if (!failures.isEmpty()) {
            throw new BundleException(String.join("; ", failures));
        }
    }

    @Descriptor("resolve [BUNDLE...]: wires the packages of bundles, without starting them")
    public void resolve(CommandSession session, Object[] words) throws BundleException {
        List<Bundle> named = anyBundles(parse("resolve", session, words));
        List<Bundle> targets = named.isEmpty() ? List.of(context.getBundles()) : named;
        if (!wiring().resolveBundles(targets)) {
            throw new BundleException(names(targets.stream().filter(bundle -> bundle.getState() == Bundle.INSTALLED).toList())
                    + " cannot be resolved; diag names missing packages");
        }
    }

    @Descriptor("bundlelevel BUNDLE | -s LEVEL BUNDLE... | -i LEVEL: shows or sets start levels; a level that would stop a bundle is refused")
    public String bundlelevel(CommandSession session, Object[] words) throws BundleException {
        CommandArguments arguments = parse("bundlelevel", session, words, "-i", "--setinitial", "-s", "--setlevel");
        boolean setsInitial = arguments.flag("-i") || arguments.flag("--setinitial");
        if (!setsInitial && !arguments.flag("-s") && !arguments.flag("--setlevel")) {
            return someBundles(arguments).stream().map(bundle -> bundle + " is level " + levelOf(bundle)).collect(Collectors.joining("\n"));
        }
        int level = level(arguments);
        if (level > levels().getStartLevel()) {
            throw new BundleException("a bundle cannot run above the framework's level " + levels().getStartLevel() + "; use 'stop BUNDLE'");
        }
        if (setsInitial) {
            arguments.end();
            levels().setInitialBundleStartLevel(level);
            return "";
        }
        List<Bundle> targets = someBundles(arguments);
        if (targets.stream().map(actions.plan()::role).anyMatch(List.of(BundlePlan.KERNEL, BundlePlan.LIBRARIES)::contains)) {
            throw new BundleException("the kernel and the libraries keep their levels, because they have to stop last");
        }
        targets.forEach(bundle -> bundle.adapt(BundleStartLevel.class).setStartLevel(level));
        return "";
    }

    @Descriptor("frameworklevel [LEVEL]: shows or sets the framework's start level; a level that would stop a bundle is refused")
    public String frameworklevel(CommandSession session, Object[] words) throws BundleException {
        CommandArguments arguments = parse("frameworklevel", session, words);
        if (words.length == 0) {
            return "Level is " + levels().getStartLevel();
        }
        int level = level(arguments);
        arguments.end();
        int highest = Stream.of(context.getBundles()).mapToInt(FelixCommands::levelOf).max().orElseThrow();
        if (level < highest) {
            throw new BundleException("a level below " + highest + " would stop bundles without supervision; use 'stop BUNDLE'");
        }
        levels().setStartLevel(level);
        return "";
    }

    private static int level(CommandArguments arguments) {
        return arguments.next().filter(word -> word.matches("[1-9][0-9]{0,8}")).map(Integer::parseInt)
                .orElseThrow(() -> arguments.complaint("needs a level of at least 1"));
    }

    private static int levelOf(Bundle bundle) {
        return bundle.adapt(BundleStartLevel.class).getStartLevel();
    }

    private FrameworkStartLevel levels() {
        return context.getBundle(0).adapt(FrameworkStartLevel.class);
    }

    private FrameworkWiring wiring() {
        return context.getBundle(0).adapt(FrameworkWiring.class);
    }

    private String names(List<Bundle> some) {
        return some.stream().map(bundles::name).collect(Collectors.joining(", "));
    }
}

package io.tenon.cli.profile;

import io.tenon.api.deploy.BundleName;
import io.tenon.api.deploy.ManifestClause;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A bundle of the image, with its dependencies.
 *
 * @param needs  its mandatory requirements, such as {@code the package io.grpc}
 * @param offers its capabilities, in the same words
 */
public record ImageBundle(BundleName name, Path jar, Set<String> needs, Set<String> offers) {
    private static final String PACKAGE = "the package ";
    private static final Pattern SERVICE_NEED = Pattern.compile("\\(objectClass=([^)]+)\\)");
    private static final Pattern EXTENDER_NEED = Pattern.compile("osgi\\.extender=([^)]+)\\)");

    public static ImageBundle read(Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            Attributes main = Optional.ofNullable(file.getManifest()).map(Manifest::getMainAttributes).orElseGet(Attributes::new);
            Set<String> needs = new LinkedHashSet<>();
            Set<String> offers = new LinkedHashSet<>();
            clauses(main, "Import-Package").filter(ImageBundle::isMandatory)
                    .forEach(clause -> clause.paths().forEach(name -> needs.add(PACKAGE + name)));
            clauses(main, "Export-Package").forEach(clause -> clause.paths().forEach(name -> offers.add(PACKAGE + name)));
            clauses(main, "Require-Capability").filter(ImageBundle::isMandatory).forEach(clause -> needOf(clause).ifPresent(needs::add));
            clauses(main, "Provide-Capability").forEach(clause -> addOffers(clause, offers));
            return new ImageBundle(BundleName.of(main::getValue, jar.toString()), jar, needs, offers);
        }
    }

    /** Names of the packages that it exports. */
    public Set<String> packages() {
        return offers.stream().filter(offer -> offer.startsWith(PACKAGE)).map(offer -> offer.substring(PACKAGE.length())).collect(Collectors.toSet());
    }

    private static boolean isMandatory(ManifestClause clause) {
        return !"optional".equals(clause.directives().get("resolution"));
    }

    private static Optional<String> needOf(ManifestClause clause) {
        String filter = clause.directives().getOrDefault("filter", "");
        Matcher service = SERVICE_NEED.matcher(filter);
        if (clause.paths().contains("osgi.service") && service.matches()) {
            return Optional.of("the service " + service.group(1));
        }
        Matcher extender = EXTENDER_NEED.matcher(filter);
        return clause.paths().contains("osgi.extender") && extender.find() ? Optional.of("the extender " + extender.group(1)) : Optional.empty();
    }

    private static void addOffers(ManifestClause clause, Set<String> offers) {
        Map<String, String> attributes = clause.attributes();
        if (clause.paths().contains("osgi.service") && attributes.containsKey("objectClass")) {
            Stream.of(attributes.get("objectClass").split(",")).forEach(name -> offers.add("the service " + name.strip()));
        } else if (clause.paths().contains("osgi.extender") && attributes.containsKey("osgi.extender")) {
            offers.add("the extender " + attributes.get("osgi.extender"));
        }
    }

    private static Stream<ManifestClause> clauses(Attributes main, String header) {
        return ManifestClause.parse(Optional.ofNullable(main.getValue(header)).orElse("")).stream();
    }
}

package io.tenon.cli.profile;

import io.tenon.api.deploy.BundleName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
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
    private static final Pattern SERVICE_NEED = Pattern.compile("filter:=\"\\(objectClass=([^)]+)\\)\"");
    private static final Pattern EXTENDER_NEED = Pattern.compile("osgi\\.extender=([^)]+)\\)");
    private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)\"");

    public static ImageBundle read(Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            Attributes main = Optional.ofNullable(file.getManifest()).map(Manifest::getMainAttributes).orElseGet(Attributes::new);
            Set<String> needs = new LinkedHashSet<>();
            Set<String> offers = new LinkedHashSet<>();
            clauses(main, "Import-Package").filter(ImageBundle::isMandatory)
                    .forEach(clause -> paths(clause).forEach(name -> needs.add(PACKAGE + name)));
            clauses(main, "Export-Package").forEach(clause -> paths(clause).forEach(name -> offers.add(PACKAGE + name)));
            clauses(main, "Require-Capability").filter(ImageBundle::isMandatory).forEach(clause -> needOf(clause).ifPresent(needs::add));
            clauses(main, "Provide-Capability").forEach(clause -> addOffers(clause, offers));
            return new ImageBundle(BundleName.of(main::getValue, jar.toString()), jar, needs, offers);
        }
    }

    /** Names of the packages that it exports. */
    public Set<String> packages() {
        return offers.stream().filter(offer -> offer.startsWith(PACKAGE)).map(offer -> offer.substring(PACKAGE.length())).collect(Collectors.toSet());
    }

    private static boolean isMandatory(String clause) {
        return !clause.contains("resolution:=optional");
    }

    private static Optional<String> needOf(String clause) {
        Matcher service = SERVICE_NEED.matcher(clause);
        if (clause.startsWith("osgi.service") && service.find()) {
            return Optional.of("the service " + service.group(1));
        }
        Matcher extender = EXTENDER_NEED.matcher(clause);
        return clause.startsWith("osgi.extender") && extender.find() ? Optional.of("the extender " + extender.group(1)) : Optional.empty();
    }

    private static void addOffers(String clause, Set<String> offers) {
        for (String part : split(clause, ';')) {
            Matcher value = QUOTED.matcher(part);
            if (clause.startsWith("osgi.service") && part.startsWith("objectClass") && value.find()) {
                Stream.of(value.group(1).split(",")).forEach(name -> offers.add("the service " + name.strip()));
            } else if (clause.startsWith("osgi.extender") && part.startsWith("osgi.extender=")) {
                offers.add("the extender " + (value.find() ? value.group(1) : part.substring(part.indexOf('=') + 1)));
            }
        }
    }

    /** The names before the attributes of a clause. */
    private static List<String> paths(String clause) {
        return split(clause, ';').stream().takeWhile(part -> !part.contains("=")).toList();
    }

    private static Stream<String> clauses(Attributes main, String header) {
        return split(Optional.ofNullable(main.getValue(header)).orElse(""), ',').stream().filter(clause -> !clause.isEmpty());
    }

    /** At separators outside quotes. */
    private static List<String> split(String text, char separator) {
        List<String> parts = new ArrayList<>();
        boolean quoted = false;
        int from = 0;
        for (int at = 0; at <= text.length(); at++) {
            if (at == text.length() || text.charAt(at) == separator && !quoted) {
                parts.add(text.substring(from, at).strip());
                from = at + 1;
            } else if (text.charAt(at) == '"') {
                quoted = !quoted;
            }
        }
        return parts;
    }
}

package io.tenon.backup.s3;

import io.tenon.tls.Tls;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;

/**
 * A PEM file whose authorities are trusted instead of the system's. The SDK for Java ignores the settings with which the other tools of AWS name one.
 *
 * @param setting that names it, for messages
 */
record CaFile(String name, String setting) {

    /** The file of {@code AWS_CA_BUNDLE}, or else of the profile. These may be meant for other programs, so a trust store that is given to this one wins. */
    static Optional<CaFile> ofProcess() {
        return isJavaStoreNamed() ? Optional.empty()
                : of(System.getenv(), ProfileFile::defaultProfileFile, ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow());
    }

    static boolean isJavaStoreNamed() {
        return System.getProperty("javax.net.ssl.trustStore") != null;
    }

    static Optional<CaFile> of(Map<String, String> environment, Supplier<ProfileFile> profiles, String profile) {
        return named(environment.getOrDefault("AWS_CA_BUNDLE", ""), "AWS_CA_BUNDLE").or(() -> profiles.get().profile(profile)
                .flatMap(settings -> settings.property("ca_bundle")).flatMap(name -> named(name, "ca_bundle of the profile " + profile)));
    }

    /** Quotes and {@code ~} reach this process from profiles, URLs and files of variables, which no shell reads. */
    static Optional<CaFile> named(String text, String setting) {
        String name = text.strip().replaceFirst("^([\"'])(.*)\\1$", "$2");
        String home = Optional.ofNullable(System.getenv("HOME")).orElse(System.getProperty("user.home"));
        return name.isEmpty() ? Optional.empty() : Optional.of(new CaFile(name.startsWith("~/") ? home + name.substring(1) : name, setting));
    }

    /** Reads the file now, and again whenever it has changed. */
    TrustManager trustManager() throws IOException {
        try {
            return Tls.trustManager(Optional.of(Path.of(name)));
        } catch (IOException | InvalidPathException unusable) {
            String reason = String.valueOf(unusable.getMessage());
            throw new IOException(setting + " names no usable file: " + reason
                    + (reason.contains("PEM") ? "; it needs BEGIN CERTIFICATE, and \"openssl x509 -in FILE -out ca.pem\" converts other forms" : ""), unusable);
        }
    }
}

package io.tenon.classpath;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.zip.ZipEntry;
import org.apache.felix.framework.FrameworkFactory;
import org.apache.felix.framework.util.FelixConstants;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.AllServiceListener;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleWiring;

/** Bundles in Felix whose only class is also on the test's class path. */
class ClassPathConnectorTest {

    /** The class of the bundles. */
    public static final class Greeting {
    }

    private static final String PACKAGE = Greeting.class.getPackageName();

    @TempDir
    private Path folder;
    private Path shared;
    private ClassPathConnector classes;
    private Framework felix;

    @BeforeEach
    void startFramework() throws BundleException, IOException {
        shared = jar("org.shared", Map.of(Constants.IMPORT_PACKAGE, "org.gone;resolution:=optional", Constants.DYNAMICIMPORT_PACKAGE, PACKAGE));
        classes = new ClassPathConnector(Set.of(shared, folder.resolve("org.second.jar")));
        felix = new FrameworkFactory().newFramework(Map.of(Constants.FRAMEWORK_STORAGE, folder.resolve("cache").toString(),
                FelixConstants.IMPLICIT_BOOT_DELEGATION_PROP, "false"), classes);
        felix.start();
    }

    @AfterEach
    void stopFramework() throws BundleException, InterruptedException {
        felix.stop();
        felix.waitForStop(0);
    }

    private Path jar(String name, Map<String, String> headers) throws IOException {
        Manifest manifest = new Manifest();
        Attributes main = manifest.getMainAttributes();
        main.putValue("Manifest-Version", "1.0");
        main.putValue(Constants.BUNDLE_MANIFESTVERSION, "2");
        main.putValue(Constants.BUNDLE_SYMBOLICNAME, name);
        headers.forEach(main::putValue);
        Path file = folder.resolve(name + ".jar");
        String entry = Greeting.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file), manifest);
                InputStream code = Greeting.class.getClassLoader().getResourceAsStream(entry)) {
            jar.putNextEntry(new ZipEntry(entry));
            code.transferTo(jar);
        }
        return file;
    }

    private Bundle install(Path jar) throws BundleException {
        return felix.getBundleContext().installBundle(classes.location(jar));
    }

    private void settle(Set<String> deployed) {
        classes.settle(felix.getBundleContext().getBundles(), deployed);
    }

    private static Class<?> greeting(Bundle bundle) throws ClassNotFoundException {
        return bundle.loadClass(Greeting.class.getName());
    }

    @Test
    void bundleOnTheClassPathUsesItsClasses() throws BundleException, ClassNotFoundException {
        Bundle bundle = install(shared);
        settle(Set.of());
        assertSame(Greeting.class, greeting(bundle));
        assertEquals("org.shared", bundle.getHeaders().get(Constants.BUNDLE_SYMBOLICNAME));
    }

    @Test
    void otherBundlesHaveTheirOwnClassLoader() throws BundleException, ClassNotFoundException, IOException {
        assertNotSame(Greeting.class, greeting(install(jar("org.other", Map.of()))));
    }

    @Test
    void updatedBundleHasItsOwnClassLoader() throws BundleException, ClassNotFoundException {
        Bundle bundle = install(shared);
        bundle.start();
        assertSame(Greeting.class, greeting(bundle));
        bundle.update();
        assertNotSame(Greeting.class, greeting(bundle));
        assertEquals(Bundle.ACTIVE, bundle.getState());
    }

    @Test
    void noBundleSharesWhenOneImportsFromOutside() throws BundleException, ClassNotFoundException, IOException {
        Bundle bundle = install(shared);
        install(jar("org.other", Map.of(Constants.EXPORT_PACKAGE, "org.gone")));
        settle(Set.of());
        assertNotSame(Greeting.class, greeting(bundle));
    }

    @Test
    void packagesDeployedLaterCountAsOutside() throws BundleException, ClassNotFoundException, IOException {
        Bundle bundle = install(shared);
        install(jar("org.second", Map.of(Constants.IMPORT_PACKAGE, "org.gone")));
        settle(Set.of("org.gone"));
        assertNotSame(Greeting.class, greeting(bundle));
    }

    @Test
    void bundleInstalledLaterIsIsolatedLikeTheOthers() throws BundleException, ClassNotFoundException, IOException {
        install(shared);
        install(jar("org.other", Map.of(Constants.EXPORT_PACKAGE, "org.gone")));
        settle(Set.of());
        assertNotSame(Greeting.class, greeting(install(jar("org.second", Map.of()))));
    }

    @Test
    void deployedPackageIsWiredOnlyAfterAnUpdate() throws BundleException, ClassNotFoundException, IOException {
        Bundle bundle = install(shared);
        settle(Set.of("org.gone"));
        install(jar("org.other", Map.of(Constants.EXPORT_PACKAGE, "org.gone")));
        bundle.start();
        assertSame(Greeting.class, greeting(bundle));
        assertEquals(List.of(), bundle.adapt(BundleWiring.class).getRequiredWires(BundleRevision.PACKAGE_NAMESPACE));
        bundle.update();
        assertEquals(1, bundle.adapt(BundleWiring.class).getRequiredWires(BundleRevision.PACKAGE_NAMESPACE).size());
    }

    @Test
    void deployedServiceIsHiddenOnlyFromImportersOfItsType() throws Exception {
        String type = Greeting.class.getName();
        Bundle importer = install(shared);
        Bundle reflecting = install(jar("org.second", Map.of()));
        Bundle provider = install(jar("org.other", Map.of(Constants.EXPORT_PACKAGE, PACKAGE)));
        Set<Bundle> notified = new HashSet<>();
        for (Bundle bundle : List.of(importer, reflecting, provider)) {
            bundle.start();
            bundle.getBundleContext().addServiceListener((AllServiceListener) _ -> notified.add(bundle), "(objectClass=" + type + ")");
        }
        provider.getBundleContext().registerService(type, greeting(provider).getConstructor().newInstance(), new Hashtable<>(Map.of("command", "greet")));
        assertEquals(Set.of(reflecting, provider), notified);
        assertNull(importer.getBundleContext().getAllServiceReferences(type, null));
        assertEquals(1, importer.getBundleContext().getAllServiceReferences(null, "(command=*)").length);
        assertEquals(1, reflecting.getBundleContext().getAllServiceReferences(type, null).length);
    }
}

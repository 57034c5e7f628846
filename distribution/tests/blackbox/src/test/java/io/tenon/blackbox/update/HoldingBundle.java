package io.tenon.blackbox.update;

import io.tenon.api.status.Lack;
import io.tenon.spi.node.StartCheck;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/** A bundle whose start check never passes, and that gives no reason for it. */
public final class HoldingBundle implements BundleActivator, StartCheck {
    static final String MISSING = "a license";
    static final String ASKED = "the license is being checked";
    private static final String SUPPLIER = "supplier";
    /** Several polls of the checks. */
    private static final Duration START_TIME = Duration.ofMillis(500);
    private static final String BYSTANDER = """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.3.0" name="bystander" immediate="true">
              <implementation class="io.tenon.blackbox.update.HoldingBundle"/>
              <reference name="identity" interface="io.tenon.api.cluster.NodeIdentity"/>
            </scr:component>
            """;
    private static final String DEPENDENT = """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.3.0" name="dependent" immediate="true">
              <implementation class="io.tenon.blackbox.update.HoldingBundle"/>
              <service><provide interface="io.tenon.spi.node.StartCheck"/></service>
              <reference name="supplier" interface="org.osgi.framework.BundleActivator"/>
            </scr:component>
            """;

    @Override
    public void start(BundleContext context) throws InterruptedException {
        Thread.sleep(START_TIME);
        if (context.getBundle().getSymbolicName().endsWith(SUPPLIER)) {
            context.registerService(BundleActivator.class, new HoldingBundle(), null);
            return;
        }
        context.registerService(StartCheck.class, this, null);
        context.registerService(Lack.class, new Lack(MISSING, "clients", null), null);
    }

    @Override
    public boolean passed() {
        System.out.println(ASKED);
        return false;
    }

    @Override
    public void stop(BundleContext context) {
        // The framework removes the services.
    }

    static byte[] jar() throws IOException {
        return jarWith("holder", Map.of("Bundle-Activator", HoldingBundle.class.getName()), "");
    }

    /** A bundle whose check is a component that needs the service of {@link #supplierJar}. */
    static byte[] dependentJar() throws IOException {
        return jarWith("dependent", Map.of("Service-Component", "component.xml"), DEPENDENT);
    }

    /** A bundle without a check. */
    static byte[] supplierJar() throws IOException {
        return jarWith(SUPPLIER, Map.of("Bundle-Activator", HoldingBundle.class.getName()), "");
    }

    /** A bundle without a check. Its component needs the member's identity, so its trial lasts until the member serves. */
    static byte[] bystanderJar() throws IOException {
        return jarWith("bystander", Map.of("Service-Component", "component.xml"), BYSTANDER);
    }

    private static byte[] jarWith(String name, Map<String, String> ownHeaders, String component) throws IOException {
        Manifest manifest = new Manifest();
        Attributes headers = manifest.getMainAttributes();
        headers.putValue("Manifest-Version", "1.0");
        headers.putValue("Bundle-ManifestVersion", "2");
        headers.putValue("Bundle-SymbolicName", "example." + name);
        headers.putValue("Bundle-Version", "1.0.0");
        headers.putValue("Import-Package", "org.osgi.framework,io.tenon.api.cluster,io.tenon.api.status,io.tenon.spi.node");
        ownHeaders.forEach(headers::putValue);
        String entry = HoldingBundle.class.getName().replace('.', '/') + ".class";
        ByteArrayOutputStream jar = new ByteArrayOutputStream();
        try (JarOutputStream out = new JarOutputStream(jar, manifest); InputStream in = HoldingBundle.class.getResourceAsStream("/" + entry)) {
            out.putNextEntry(new JarEntry(entry));
            in.transferTo(out);
            out.putNextEntry(new JarEntry("component.xml"));
            out.write(component.getBytes(StandardCharsets.UTF_8));
        }
        return jar.toByteArray();
    }
}

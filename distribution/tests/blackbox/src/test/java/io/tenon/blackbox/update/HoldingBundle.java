package io.tenon.blackbox.update;

import io.tenon.api.status.Lack;
import io.tenon.spi.node.StartCheck;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/** A bundle whose start check never passes, and that gives no reason for it. */
public final class HoldingBundle implements BundleActivator {
    static final String MISSING = "a license";
    private static final String COMPONENT = """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.3.0" name="bystander" immediate="true">
              <implementation class="io.tenon.blackbox.update.HoldingBundle"/>
              <reference name="identity" interface="io.tenon.api.cluster.NodeIdentity"/>
            </scr:component>
            """;

    @Override
    public void start(BundleContext context) {
        context.registerService(StartCheck.class, () -> false, null);
        context.registerService(Lack.class, new Lack(MISSING, "clients", null), null);
    }

    @Override
    public void stop(BundleContext context) {
        // The framework removes the services.
    }

    static byte[] jar() throws IOException {
        return jarWith("holder", "Bundle-Activator", HoldingBundle.class.getName());
    }

    /** A bundle without a check. Its component needs the member's identity, so its trial lasts until the member serves. */
    static byte[] bystanderJar() throws IOException {
        return jarWith("bystander", "Service-Component", "component.xml");
    }

    private static byte[] jarWith(String name, String header, String value) throws IOException {
        Manifest manifest = new Manifest();
        Attributes headers = manifest.getMainAttributes();
        headers.putValue("Manifest-Version", "1.0");
        headers.putValue("Bundle-ManifestVersion", "2");
        headers.putValue("Bundle-SymbolicName", "example." + name);
        headers.putValue("Bundle-Version", "1.0.0");
        headers.putValue("Import-Package", "org.osgi.framework,io.tenon.api.cluster,io.tenon.api.status,io.tenon.spi.node");
        headers.putValue(header, value);
        String entry = HoldingBundle.class.getName().replace('.', '/') + ".class";
        ByteArrayOutputStream jar = new ByteArrayOutputStream();
        try (JarOutputStream out = new JarOutputStream(jar, manifest); InputStream in = HoldingBundle.class.getResourceAsStream("/" + entry)) {
            out.putNextEntry(new JarEntry(entry));
            in.transferTo(out);
            out.putNextEntry(new JarEntry("component.xml"));
            out.write(COMPONENT.getBytes(StandardCharsets.UTF_8));
        }
        return jar.toByteArray();
    }
}

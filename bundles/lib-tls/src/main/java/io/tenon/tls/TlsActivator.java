package io.tenon.tls;

import org.osgi.annotation.bundle.Header;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;

/** Removes this bundle's security providers from the JVM, which may outlive the framework: they could not load their classes any more. */
@Header(name = Constants.BUNDLE_ACTIVATOR, value = "${@class}")
public final class TlsActivator implements BundleActivator {

    @Override
    public void start(BundleContext context) {
        // They are installed with the first use of TLS.
    }

    @Override
    public void stop(BundleContext context) {
        CertificateParser.uninstall();
        NativeCrypto.uninstall();
    }
}

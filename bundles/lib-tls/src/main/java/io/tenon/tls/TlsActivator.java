package io.tenon.tls;

import org.osgi.annotation.bundle.Header;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;

/** Removes this bundle's parser of certificates from the JVM, which may outlive the framework: the parser could not load its classes any more. */
@Header(name = Constants.BUNDLE_ACTIVATOR, value = "${@class}")
public final class TlsActivator implements BundleActivator {

    @Override
    public void start(BundleContext context) {
        // The parser is installed with the first use of TLS.
    }

    @Override
    public void stop(BundleContext context) {
        CertificateParser.uninstall();
    }
}

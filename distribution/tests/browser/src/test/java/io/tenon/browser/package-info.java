/** Tests of the web console, against whole servers and in a real browser. */
package io.tenon.browser;

/** Rules about the whole source tree that no single module can check: dependencies, and the sizes of files and methods. */
package io.tenon.tidy;

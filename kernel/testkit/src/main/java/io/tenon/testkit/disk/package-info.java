/** A file system that loses power, for tests of code that creates, renames and deletes files. */
package io.tenon.testkit.disk;

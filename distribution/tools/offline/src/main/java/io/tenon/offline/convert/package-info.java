/** Changes the form of data: another engine or version, a smaller file, or keys of the v2 API as keys of v3. */
package io.tenon.offline.convert;

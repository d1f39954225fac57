/**
 * Generates the parts of the documentation that come from the code: the reference pages, the
 * Javadoc and the man pages. {@code scripts/docs} builds the site from them with Sphinx.
 */
package io.vantage.devtools.docs;

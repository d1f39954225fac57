/**
 * The documentation: pages as a site, reference pages generated from the code, and checks of both.
 */
package io.vantage.devtools.docs;

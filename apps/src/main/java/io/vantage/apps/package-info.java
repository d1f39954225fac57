/**
 * Contains the built-in apps, with one package for each. The packages {@code support} and {@code
 * policy} are shared libraries, and {@code verification} traces packets through the rules of all
 * apps.
 */
package io.vantage.apps;

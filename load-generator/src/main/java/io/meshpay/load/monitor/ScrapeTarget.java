package io.meshpay.load.monitor;

/**
 * A gateway or web node for Prometheus to scrape.
 *
 * @param name the name of its directory
 * @param httpHost the host of its metrics endpoint
 */
public record ScrapeTarget(String name, String httpHost, int httpPort) {}

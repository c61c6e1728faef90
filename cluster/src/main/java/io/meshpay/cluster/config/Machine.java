package io.meshpay.cluster.config;

import io.meshpay.protocol.committee.Endpoint;

/**
 * One machine's entry in the cluster file.
 *
 * @param client the address for clients and other members, TCP and UDP
 * @param raft the address of the Raft server
 * @param internal the address of the machine network, which carries forwarded requests, credits and
 *     operators' commands
 */
public record Machine(String name, Endpoint client, Endpoint raft, Endpoint internal) {}

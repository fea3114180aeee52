using Akka.Configuration;

namespace Orchestrator.Manager.Gossip;

/// <summary>Akka's settings that differ from its defaults. Settings are separated by line breaks, never by commas.</summary>
internal static class AkkaConfig
{
    internal static Config Build(string release) => ConfigurationFactory.ParseString(
        $$"""
        akka {
          loggers = []
          loglevel = WARNING
          stdout-loglevel = OFF
          log-dead-letters = off
          log-dead-letters-during-shutdown = off
          actor {
            provider = cluster
            serializers.json = "Orchestrator.Manager.Gossip.NoSerializer, Orchestrator.Manager"
            serialization-identifiers."Orchestrator.Manager.Gossip.NoSerializer, Orchestrator.Manager" = 1
          }
          scheduler.tick-duration = 1s                # how often a thread wakes
          coordinated-shutdown {
            run-by-clr-shutdown-hook = off            # the manager decides when
            run-by-actor-system-terminate = off
            exit-clr = off
          }
          remote {
            enabled-transports = ["akka.remote.wire"]
            wire {
              transport-class = "Orchestrator.Manager.Gossip.WireTransport, Orchestrator.Manager"
              applied-adapters = []
            }
            retry-gate-closed-for = 1s
            system-message-ack-piggyback-timeout = 4s # checked twice as often for each manager; heartbeats carry these anyway
            resend-interval = 10s
            transport-failure-detector {
              heartbeat-interval = 15s                # the cluster's own heartbeats count too
              acceptable-heartbeat-pause = 10s
            }
            log-remote-lifecycle-events = off
          }
          cluster {
            app-version = "{{(release.Length > 0 ? release : "0.0.0")}}"
            log-info = off
            downing-provider-class = "Akka.Cluster.NoDowning, Akka.Cluster"   # only Raft removes managers
            run-coordinated-shutdown-when-down = off
            allow-weakly-up-members = 1s              # a new manager is seen even while another is away
            gossip-interval = 2s                      # news of a manager that leaves is sent at once
            retry-unsuccessful-join-after = 2s
            scheduler.tick-duration = 1s              # if it were shorter than the one above, it would need another thread
            failure-detector {
              heartbeat-interval = 2s
              acceptable-heartbeat-pause = 2s
              expected-response-after = 1s
            }
          }
        }
        """);
}

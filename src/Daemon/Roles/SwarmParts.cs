using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Daemon.Floating;
using Orchestrator.Daemon.Routes;
using Orchestrator.Daemon.Settings;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker;

namespace Orchestrator.Daemon.Roles;

/// <summary>The parts of the daemon that a node uses as a member of a cluster.</summary>
internal sealed record SwarmParts
{
    /// <summary>Runs the cluster's tasks on this host.</summary>
    public required WorkerHost Worker { get; init; }

    /// <summary>
    /// The dispatcher of the manager in this process. It is called over the daemon's own socket, as agents call any manager.
    /// </summary>
    public required IDispatcher Local { get; init; }

    /// <summary>Serves calls of other nodes to this host's Engine API.</summary>
    public required ApiForwardingServer ApiForwardingServer { get; init; }

    /// <summary>Runs the process that serves the cluster's routes on this host.</summary>
    public required ProxySupervisor RouteProxy { get; init; }

    public required FloatingSupervisor Floating { get; init; }

    /// <summary>Serves a call at the port for users.</summary>
    public required RequestDelegate ServeUser { get; init; }

    public required DaemonOptions Options { get; init; }
    public required TimeProvider Time { get; init; }
    public required ILoggerFactory Logs { get; init; }

    internal ILogger Log => Logs.CreateLogger("Orchestrator.Cli.Daemon");

    /// <summary>Stops serving the cluster's clients, on a host that is no longer a member.</summary>
    internal async Task RemoveFrontendsAsync()
    {
        await Floating.RemoveAsync();
        await RouteProxy.RemoveAsync();
    }

    /// <summary>A random number in [0, 1).</summary>
    internal static double Jitter() => RandomNumberGenerator.GetInt32(1 << 30) / (double)(1 << 30);
}

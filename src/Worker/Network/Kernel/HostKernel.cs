using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Runtime.Wire;
using Orchestrator.Worker.Network.Access;
using Orchestrator.Worker.Network.Bridge;
using Orchestrator.Worker.Network.FastPath;
using Orchestrator.Worker.Network.Overlay;
using Orchestrator.Worker.Network.Plan;
using Orchestrator.Worker.Network.State;
using Orchestrator.Worker.Network.WireGuard;

namespace Orchestrator.Worker.Network.Kernel;

/// <summary>
/// The thread inside the host's network namespace, and this instance's links, rules and tunnels there. Only that thread may use
/// the parts.
/// </summary>
internal sealed class HostKernel : IAsyncDisposable
{
    // All changes go through these sockets, so that the monitor can tell them from other programs' changes.
    private readonly NetlinkSocket route = NetlinkSocket.Open(NetlinkFamily.Route);
    private readonly NetlinkSocket netfilter = NetlinkSocket.Open(NetlinkFamily.Netfilter);
    private readonly UserspaceDriver userspace;

    private HostKernel(NamespaceThread thread, NetworkOptions options, ILogger log)
    {
        Thread = thread;
        Names = new LinkNames(options.InstanceId);
        NetnsFolder = FolderIn(options);
        Bridges = new BridgeKernel(Names, route, netfilter);
        FastPath = new FastPathTable(Names, Bridges, netfilter, options.Conditions, log);
        Ingress = new IngressFilter(Names, netfilter);
        Access = new AccessFilter(Names, netfilter, options);
        Backup = new BridgeBackup(Path.Combine(options.ExecRoot, "bridges"), Bridges, Names, route);
        Forwarding = new HostForwarding(Path.Combine(options.ExecRoot, "forwarding"));
        Ipv6Forwarding = new Ipv6Forwarding(Path.Combine(options.ExecRoot, "forwarding6"));
        Encryption = new TunnelEncryption(Path.Combine(options.ExecRoot, "tunnel.key"), TunnelKey, log);
        var tunnels = new TunnelKernel(Names, route, netfilter);
        Tunnels = new Tunnels(Names, tunnels, Encryption, options.Conditions, log);
        var keys = Path.Combine(options.ExecRoot, "wireguard");
        userspace = new UserspaceDriver(
            keys, options.InstanceGroup is { } group ? $"{group}/{ShimPaths.WireGuardGroupName}" : $"/{Names.WireGuardTable}");
        var links = new WireGuardKernel(Names, route, netfilter, userspace)
        {
            UnderlayMtu = table => tunnels.Underlay(new PeerPathPlan(table).Bound)?.Mtu,
        };
        WireGuard = new WireGuardLinks(Names, links, keys, options.Conditions);
        Probe = new TunnelProbe(options.Conditions);
        Outliers = IpFamilies.Both.ToDictionary(family => family, family => new OutlierRules(Names, netfilter, family, log));
        Monitor = new HostMonitor(Names, route, netfilter, Encryption, tunnels.Written);
    }

    internal NamespaceThread Thread { get; }

    internal LinkNames Names { get; }

    internal BridgeKernel Bridges { get; }

    internal FastPathTable FastPath { get; }

    internal IngressFilter Ingress { get; }

    internal AccessFilter Access { get; }

    /// <summary>Any thread may use this part.</summary>
    internal PublicAddress PublicAddress { get; } = new();

    internal Tunnels Tunnels { get; }

    internal TunnelEncryption Encryption { get; }

    internal TunnelPublicKey TunnelKey { get; } = new();

    internal WireGuardLinks WireGuard { get; }

    internal TunnelProbe Probe { get; }

    internal BridgeBackup Backup { get; }

    internal HostForwarding Forwarding { get; }

    internal Ipv6Forwarding Ipv6Forwarding { get; }

    internal IReadOnlyDictionary<AddressFamily, OutlierRules> Outliers { get; }

    internal HostMonitor Monitor { get; }

    /// <summary>The folder with the containers' network namespaces.</summary>
    internal string NetnsFolder { get; }

    internal static async Task<HostKernel> OpenAsync(NetworkOptions options, ILogger log)
    {
        var thread = new NamespaceThread("orch network");
        try
        {
            return await thread.RunAsync(() =>
            {
                if (options.HostNetnsPath is { } host)
                {
                    using var ns = Namespaces.Open(host);
                    Namespaces.EnterNetwork(ns);
                }

                Directory.CreateDirectory(FolderIn(options));
                return new HostKernel(thread, options, log);
            });
        }
        catch
        {
            thread.Dispose();
            throw;
        }
    }

    /// <summary>To be called whenever a container has gained or lost an interface, before it uses a new one.</summary>
    internal void FollowContainers(HostState state)
    {
        Ingress.Follow(state);
        Access.Follow(state);
        FastPath.FollowContainers(state.Sandboxes.Values);
    }

    /// <summary>The file on which a container's network namespace is mounted.</summary>
    internal string NetnsPath(string sandboxId) => Path.Combine(NetnsFolder, sandboxId);

    public async ValueTask DisposeAsync()
    {
        await Thread.RunAsync(() =>
        {
            Monitor.Dispose();
            Probe.Dispose();
            Encryption.Dispose();
            userspace.Dispose();
            route.Dispose();
            netfilter.Dispose();
        });
        Thread.Dispose();
    }

    private static string FolderIn(NetworkOptions options) => Path.Combine(options.ExecRoot, "netns");
}

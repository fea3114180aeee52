using System.Net;
using Orchestrator.Daemon.Settings;
using Orchestrator.Runtime;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker;
using Orchestrator.Worker.Network;

namespace Orchestrator.Daemon.Host;

/// <summary>Turns the daemon's options into the worker's. It reads the bridge, the seccomp profile and the ids that they name.</summary>
internal static class WorkerOptionsFactory
{
    /// <exception cref="DaemonException">The subordinate ids for user namespaces cannot be used.</exception>
    internal static WorkerHostOptions Create(DaemonOptions options, TimeProvider time)
    {
        var network = options.DefaultNetwork.OnBridge(options.DefaultBridge.Name);
        return new()
        {
            DataRoot = options.DataRoot,
            ExecRoot = options.ExecRoot,
            CgroupParent = options.CgroupParent,
            ShimCommand = options.SelfCommand,
            EngineVersion = Release.Version,
            Settings = options.Engine,
            AddressPools = [.. options.LocalAddressPools.Select(AddressPoolParser.ParseLocal).OfType<AddressRange>()
                .Select(p => new SubnetRange(IPNetwork.Parse(p.Base), (int)p.Size))],
            Remap = Remap(options),
            CdiDirectories = options.Devices.CdiDirectories,
            DefaultLog = options.DefaultLog,
            DefaultUlimits = options.Ulimits,
            Defaults = options.Containers.AddTo(options.Defaults, network.HostGateways) with { HostAddress = options.HostAddress },
            DefaultBridge = options.DefaultBridge,
            DefaultSubnet = network.Subnet,
            DefaultHasIpv6 = options.DefaultNetwork.HasIpv6,
            DefaultSubnet6 = network.Subnet6,
            DefaultRouters = options.DefaultNetwork.Routers,
            Routing = options.DefaultNetwork.Routing,
            DefaultMtu = options.DefaultNetwork.Mtu > 0 ? options.DefaultNetwork.Mtu : null,
            ApiSockets = options.SocketPaths,
            Time = time,
        };
    }

    private static UserRemap? Remap(DaemonOptions options)
    {
        if (options.UsernsRemap is not { } flag)
            return null;
        try
        {
            return RemapReader.Read(flag, options.DataRoot, options.ExecRoot);
        }
        catch (RuntimeException cannot)
        {
            throw new DaemonException(cannot.Message, cannot);
        }
    }
}

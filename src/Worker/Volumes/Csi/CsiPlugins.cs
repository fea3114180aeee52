using System.Collections.Concurrent;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes.Csi;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Worker.Volumes.Csi;

/// <summary>The sockets of a CSI plugin, and the folder in which it mounts volumes.</summary>
/// <param name="NodeSocket">Null: the plugin has no node service on this host.</param>
/// <param name="ControllerSocket">Null: it has no controller service on this host.</param>
/// <param name="Folder">The folder as the plugin sees it; empty if the host cannot see the plugin's mounts.</param>
/// <param name="HostFolder">The same folder as the host sees it.</param>
internal sealed record CsiPlugin(string Name, string? NodeSocket, string? ControllerSocket, string Folder, string HostFolder);

/// <summary>
/// Finds the CSI plugins of this host: the enabled managed ones, and programs that listen on <c>NAME/csi.sock</c> below a folder. A driver
/// whose controller is a program of its own has that one listen on <c>NAME/controller.sock</c>.
/// </summary>
internal sealed class CsiPlugins(string folder, Func<IEnumerable<CsiPlugin>> managed, NodeConditions conditions, TimeProvider time)
    : IDisposable
{
    /// <summary>The node's description waits this long for a plugin.</summary>
    private static readonly TimeSpan DescribeTimeout = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, Lazy<RpcChannel>> channels = new(StringComparer.Ordinal);

    /// <summary>By socket, with the time at which the socket was made: a cloud's plugin calls its provider for each description.</summary>
    private readonly ConcurrentDictionary<string, (DateTime Made, NodeCsiInfo? Info)> described = new(StringComparer.Ordinal);

    /// <summary>A cloud takes a minute to create or attach a disk. A call that takes longer is reported, and repeated.</summary>
    internal TimeSpan CallTimeout { get; init; } = TimeSpan.FromMinutes(2);

    internal CsiPlugin? Find(string name) => List().FirstOrDefault(plugin => ClusterMounts.IsSamePlugin(plugin.Name, name));

    /// <exception cref="CsiException">This host has no plugin of this name with a node service.</exception>
    internal (CsiPlugin Plugin, CsiClient Client) FindNode(string name, IEnumerable<string> secrets) =>
        Find(name) is { NodeSocket: { } socket } plugin
            ? (plugin, new(plugin.Name, socket, ChannelTo(socket), secrets, CallTimeout))
            : throw Missing(name, "this node");

    /// <exception cref="CsiException">This host has no plugin of this name with a controller service.</exception>
    internal CsiClient FindController(string name, IEnumerable<string> secrets) => Find(name) is { ControllerSocket: { } socket } plugin
        ? new(plugin.Name, socket, ChannelTo(socket), secrets, CallTimeout)
        : throw Missing(name, $"the leader, {Environment.MachineName}");

    /// <summary>The plugins that can mount volumes here now. Each that does not respond is a condition of the node.</summary>
    internal async Task<IReadOnlyList<NodeCsiInfo>> DescribeAsync()
    {
        var found = await Task.WhenAll(List().Where(plugin => plugin.NodeSocket is not null).Select(DescribeAsync));
        conditions.SetAll(
            ConditionTypes.CsiPluginDown, found.Where(one => one.Problem is not null).Select(one => (one.Name, one.Problem!)));
        return [.. found.Select(one => one.Info).OfType<NodeCsiInfo>()];
    }

    public void Dispose()
    {
        foreach (var channel in channels.Values)
            channel.Value.Dispose();
    }

    private async Task<(string Name, NodeCsiInfo? Info, string? Problem)> DescribeAsync(CsiPlugin plugin)
    {
        if (plugin.Folder.Length == 0)
            return (plugin.Name, null, $"CSI plugin {plugin.Name} cannot mount volumes: its config.json has no propagatedMount");
        var socket = plugin.NodeSocket!;
        var client = new CsiClient(plugin.Name, socket, ChannelTo(socket), [], DescribeTimeout);
        var made = File.GetLastWriteTimeUtc(socket);
        try
        {
            if ((await client.CallAsync(CsiMethods.Probe, new(), CancellationToken.None)).Ready == false)
                return (plugin.Name, null, $"CSI plugin {plugin.Name} reports that it is not ready");
            if (!described.TryGetValue(socket, out var known) || known.Made != made)
                described[socket] = known = (made, await ReadInfoAsync(plugin, client));
            return (plugin.Name, known.Info, null);
        }
        catch (CsiException failure)
        {
            return (plugin.Name, null, failure.Message);
        }
    }

    /// <summary>Null for a program that is only a controller.</summary>
    private static async Task<NodeCsiInfo?> ReadInfoAsync(CsiPlugin plugin, CsiClient client)
    {
        try
        {
            var info = await client.CallAsync(CsiMethods.NodeGetInfo, new(), CancellationToken.None);
            return new()
            {
                PluginName = plugin.Name, NodeId = info.NodeId, MaxVolumesPerNode = info.MaxVolumesPerNode,
                AccessibleTopology = info.AccessibleTopology is { Segments.Count: > 0 } topology ? CsiRequests.FromWire(topology) : null,
            };
        }
        catch (CsiException failure) when (CsiClient.HasStatus(failure, RpcStatus.Unimplemented))
        {
            return null;
        }
    }

    private IEnumerable<CsiPlugin> List() => managed()
        .Concat(Directory.Exists(folder) ? Directory.GetDirectories(folder).Select(InFolder) : [])
        .OrderBy(plugin => plugin.Name, StringComparer.Ordinal);

    private static CsiPlugin InFolder(string own)
    {
        string? Socket(string name) => Path.Exists(Path.Combine(own, name)) ? Path.Combine(own, name) : null;
        var volumes = Path.Combine(own, "volumes");
        return new(Path.GetFileName(own), Socket("csi.sock"), Socket("controller.sock") ?? Socket("csi.sock"), volumes, volumes);
    }

    /// <summary>A plugin written in Go closes a connection on which it is probed more often than every five minutes.</summary>
    private RpcChannel ChannelTo(string socket) => channels.GetOrAdd(socket, static (path, clock) => new(() =>
        new RpcChannel(new() { Connect = RpcConnects.Unix(path), Time = clock, KeepAlive = TimeSpan.FromMinutes(6) })), time).Value;

    private CsiException Missing(string name, string host) => new(
        $"there is no CSI plugin {name} on {host}: enable a managed plugin of this name, "
        + $"or have the driver listen on {folder}/{name}/csi.sock");
}

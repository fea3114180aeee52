using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Worker.Network.WireGuard;

/// <summary>The kernel's WireGuard.</summary>
internal sealed class KernelDriver(NetlinkSocket route) : IWireGuardDriver
{
    public string Name => "kernel";

    /// <summary>The kernel loads the module for the request.</summary>
    public bool TryCreate(string link)
    {
        var batch = new NetlinkBatch();
        batch.CreateLink(link, WireGuardMessages.Kind);
        return route.TryExecute(batch) switch
        {
            null => true,
            { Errno: Errno.EOPNOTSUPP } => false,
            var error => throw error,
        };
    }

    public WireGuardDevice Read(string link)
    {
        using var socket = NetlinkSocket.Open(NetlinkFamily.Generic);
        var family = FindFamily(socket);
        return WireGuardMessages.Join(socket.List(batch => WireGuardMessages.Dump(batch, family, link), WireGuardMessages.Parse));
    }

    public void Change(string link, WireGuardChange change)
    {
        using var socket = NetlinkSocket.Open(NetlinkFamily.Generic);
        var batch = new NetlinkBatch();
        WireGuardMessages.Change(batch, FindFamily(socket), link, change);
        socket.Execute(batch);
    }

    public void Remove(string link)
    {
        var batch = new NetlinkBatch();
        batch.DeleteLink(link);
        route.Execute(batch, Errno.ENODEV);
    }

    /// <summary>Asked for each use: the number changes when the module is loaded again.</summary>
    private static ushort FindFamily(NetlinkSocket socket)
    {
        var batch = new NetlinkBatch();
        WireGuardMessages.FindFamily(batch);
        ushort? family = null;
        socket.Query(batch, message => family ??= WireGuardMessages.ParseFamily(message));
        return family ?? throw new IOException("the kernel has not named the netlink family of WireGuard");
    }
}

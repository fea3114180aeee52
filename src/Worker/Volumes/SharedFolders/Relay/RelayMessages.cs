using System.Buffers;
using System.Net.Sockets;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Worker.Volumes.SharedFolders.Relay;

/// <summary>All that a relay knows. It stays in memory. A relay outlives an upgrade, so members may only be added.</summary>
/// <param name="Certificate">The node's certificate with its key, as PEM.</param>
/// <param name="Listen">The address and port at which other nodes connect while a folder is served.</param>
internal sealed record RelayConfig(string Certificate, string Roots, string Listen)
{
    public IReadOnlyList<ServedFolder> Served { get; init => field = value ?? []; } = [];
    public IReadOnlyList<MountedFolder> Mounted { get; init => field = value ?? []; } = [];
}

/// <summary>A folder whose server runs on this node.</summary>
/// <param name="Id">The id of the volume's record.</param>
/// <param name="Socket">The server listens there.</param>
internal sealed record ServedFolder(string Id, string Socket)
{
    public IReadOnlyList<NodeId> Clients { get; init => field = value ?? []; } = [];

    /// <summary>The server has taken over from a lost one, whose node may have locks although it is no longer a client.</summary>
    public bool FollowsLoss { get; init; }
}

/// <summary>A folder that this node mounts.</summary>
/// <param name="Socket">The mount's client connects there.</param>
/// <param name="Address">That of the primary's relay; null: it is not known.</param>
internal sealed record MountedFolder(string Id, string Socket, NodeId Primary, string? Address)
{
    public string Volume { get; init; } = "";
    public string MountPoint { get; init; } = "";

    /// <summary>The cgroup above those of the node's containers and of the client.</summary>
    public string InstanceGroup { get; init; } = "";
}

/// <summary>The reply to a <see cref="RelayConfig"/>.</summary>
/// <param name="ListenError">The reason why other nodes cannot connect; null: they can, or no folder is served.</param>
internal sealed record RelayStatus(string? ListenError)
{
    public IReadOnlyList<MountStatus> Mounts { get; init => field = value ?? []; } = [];
}

/// <summary>The connection of a mount to its server.</summary>
/// <param name="Error">The reason why the last attempt to connect has failed.</param>
internal sealed record MountStatus(string Id, bool IsConnected, string? Error)
{
    /// <summary>The relay has killed the client for that.</summary>
    public bool HasClientHung { get; init; }

    /// <summary>The time for which the server has replied to none of the open calls.</summary>
    public int StalledSeconds { get; init; }

    /// <summary>The containers that the relay has killed since the last status, because they had lost a lock.</summary>
    public IReadOnlyList<string> EndedHolders { get; init => field = value ?? []; } = [];
}

/// <summary>A connection to the relay's socket has one message in each direction, which ends with the stream.</summary>
[JsonTypes(typeof(RelayConfig), typeof(RelayStatus))]
internal static partial class RelayJson
{
    internal static async Task SendAsync(Socket socket, byte[] message, CancellationToken stop)
    {
        for (var rest = message.AsMemory(); !rest.IsEmpty;)
            rest = rest[await socket.SendAsync(rest, stop)..];
        socket.Shutdown(SocketShutdown.Send);
    }

    internal static async Task<byte[]> ReceiveAsync(Socket socket, CancellationToken stop)
    {
        var message = new ArrayBufferWriter<byte>();
        while (await socket.ReceiveAsync(message.GetMemory(), stop) is > 0 and var length)
            message.Advance(length);
        return message.WrittenCount > 0 ? message.WrittenSpan.ToArray() : throw new EndOfStreamException("the relay has not replied");
    }
}

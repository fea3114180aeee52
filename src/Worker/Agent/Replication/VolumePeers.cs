using System.Buffers.Binary;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Agent.Standbys;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes.Owned;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Worker.Agent.Replication;

/// <summary>Opens a stream to another node's volume agent. The other end has proved to be that node.</summary>
/// <exception cref="IOException">The node cannot be reached in time.</exception>
public delegate Task<Stream> VolumePeerConnect(NodeId node, string address, CancellationToken stop);

/// <summary>The first message of a primary to a standby or a move's target. If it asks for no lease, a copy follows the reply.</summary>
internal sealed record VolumePeerRequest(string Volume, string Id, ulong Epoch)
{
    public TimeSpan? Lease { get; init; }

    /// <summary>See <see cref="VolumeOwner.Ancestors"/>.</summary>
    public IReadOnlyList<VolumeAncestor> Ancestors { get; init => field = value ?? []; } = [];

    /// <summary>The newest copy of this epoch that the node can have got from the primary's data. Null: no copy follows.</summary>
    public VolumeAncestor? LastSent { get; init; }

    /// <summary>See <see cref="VolumeOwner.WasRead"/>.</summary>
    public bool WasRead { get; init; }

    /// <summary>A standby with a later copy than <see cref="LastSent"/> refuses. Otherwise it keeps that copy as diverged.</summary>
    public bool GivesWay { get; init; }

    /// <summary>Null: the copy is committed alone.</summary>
    public GroupCommitRequest? Commit { get; init; }

    /// <summary>The primary is in a planned stop that no leader has stored, and has yet to send its last copy.</summary>
    public bool IsStopping { get; init; }

    /// <summary>In a confirmation: the data was still that of the copy with this number at this later instant.</summary>
    public VolumeAncestor? Unchanged { get; init; }

    /// <summary>Any node with a role may ask for <see cref="VolumePeerReply.Held"/>. Nothing else happens then.</summary>
    public bool ListsCopies { get; init; }

    /// <summary>With <see cref="ListsCopies"/>: the node also reads these parts of the caller's copy on its own disk.</summary>
    public ReadRequest? Read { get; init; }

    /// <summary>Requests for idle volumes. If there are any, the node ignores the other members.</summary>
    public IReadOnlyList<VolumePeerRequest> Confirmations { get; init => field = value ?? []; } = [];
}

/// <summary>Some parts of a <see cref="RedundantCopy"/>, with its members of the same names.</summary>
internal sealed record ReadRequest(IReadOnlyList<FilePart> Parts, string? KeptAs, bool IsEqual)
{
    public IReadOnlyList<FilePart> Parts { get; init => field = value ?? []; } = Parts ?? [];
}

/// <summary>Asks to commit the copies of so many volumes together. Each comes in a call of its own, with the same id.</summary>
internal sealed record GroupCommitRequest(string Id, int Volumes);

/// <summary>The reply to a <see cref="VolumePeerRequest"/>.</summary>
/// <param name="Refusal">Null: the lease is granted, or the node is ready for the copy.</param>
internal sealed record VolumePeerReply(string? Refusal)
{
    /// <summary>The copy for whose sake the standby refuses: see <see cref="VolumePeerRequest.GivesWay"/>.</summary>
    public StandbyStatus? Newer { get; init; }

    /// <summary>The reply to <see cref="VolumePeerRequest.ListsCopies"/>.</summary>
    public HeldCopies? Held { get; init; }

    /// <summary>The volumes whose unchanged copy the node has, without known damage.</summary>
    public IReadOnlyList<string> Confirmed { get; init => field = value ?? []; } = [];
}

/// <summary>A standby has refused a copy, because it has a newer one.</summary>
internal sealed class NewerCopyException(StandbyStatus copy) : IOException("the other node has a newer copy")
{
    internal StandbyStatus Copy => copy;
}

/// <summary>The messages between the volume agents of two nodes: JSON after its length.</summary>
internal static class VolumePeers
{
    private const int MaxMessageBytes = 64 << 10;

    /// <summary>Returns the stream after the node has accepted the request.</summary>
    /// <exception cref="IOException">The node cannot be reached, or refuses.</exception>
    internal static async Task<(Stream Stream, VolumePeerReply Reply)> CallAsync(
        VolumePeerConnect connect, VolumeRole role, NodeId node, VolumePeerRequest request, CancellationToken stop)
    {
        var stream = await ConnectAsync(connect, role, node, stop);
        try
        {
            await WriteAsync(stream, request, stop);
            var reply = await ReadAsync<VolumePeerReply>(stream, stop);
            if (reply.Newer is { } newer)
                throw new NewerCopyException(newer with { Node = node });
            return reply.Refusal is { } refusal ? throw new IOException($"the other node refuses: {refusal}") : (stream, reply);
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }
    }

    internal static async Task WriteAsync<T>(Stream stream, T message, CancellationToken stop)
    {
        byte[] frame = [0, 0, 0, 0, .. VolumeAgentJson.Write(message)];
        BinaryPrimitives.WriteInt32BigEndian(frame, frame.Length - sizeof(int));
        await stream.WriteAsync(frame, stop);
        await stream.FlushAsync(stop);
    }

    internal static async Task<T> ReadAsync<T>(Stream stream, CancellationToken stop)
    {
        var head = new byte[sizeof(int)];
        await stream.ReadExactlyAsync(head, stop);
        var length = BinaryPrimitives.ReadInt32BigEndian(head);
        var body = length is > 0 and <= MaxMessageBytes ? new byte[length] : throw new IOException($"a message has {length} bytes");
        await stream.ReadExactlyAsync(body, stop);
        return VolumeAgentJson.Read<T>(body);
    }

    private static Task<Stream> ConnectAsync(VolumePeerConnect connect, VolumeRole role, NodeId node, CancellationToken stop)
    {
        var address = role.Assignment.Addresses?.GetValueOrDefault(node.Value);
        return connect(node, address ?? throw new IOException("the other node has not reported an address yet"), stop);
    }
}

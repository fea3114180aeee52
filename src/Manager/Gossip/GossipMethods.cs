using System.Text.Json;
using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Gossip;

/// <summary>The gossip service between managers.</summary>
internal static class GossipMethods
{
    /// <summary>
    /// Each side begins with a <see cref="GossipHello"/>; then Akka's frames follow in both directions, one per message.
    /// </summary>
    internal static readonly RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> Frames =
        new(RpcKind.Duplex, "orch.presence.v1.Presence", "Frames", BytesCodec.Instance, BytesCodec.Instance);

    internal static byte[] Write(GossipHello hello) => GossipJson.GossipHello.Write(hello);

    /// <exception cref="RpcException">The message is not valid.</exception>
    internal static GossipHello Read(ReadOnlyMemory<byte> message)
    {
        try
        {
            return GossipJson.GossipHello.Read(message.Span) ?? throw new JsonException("it is empty");
        }
        catch (JsonException unreadable)
        {
            throw new RpcException(
                RpcStatus.InvalidArgument, $"the first message does not name a manager: {unreadable.Message}", unreadable);
        }
    }
}

/// <summary>The handshake: the first message of either side of a gossip call.</summary>
internal sealed record GossipHello
{
    /// <summary>The sender's incarnation.</summary>
    public string From { get => field ?? ""; init; } = "";

    /// <summary>The receiver's incarnation. Empty if the caller only asks for its name.</summary>
    public string To { get => field ?? ""; init; } = "";

    /// <summary>Whether the sender has joined a gossip cluster, so that others can join through it.</summary>
    public bool Joined { get; init; }

    /// <summary>Whether the sender's gossip cluster contains the receiver's incarnation.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Sees { get; init; }

    /// <summary>Frames are compressed if both sides say so.</summary>
    public bool Compresses { get; init; }
}

[JsonTypes(typeof(GossipHello))]
internal static partial class GossipJson;

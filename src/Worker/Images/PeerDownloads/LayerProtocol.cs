namespace Orchestrator.Worker.Images.PeerDownloads;

/// <summary>
/// The protocol by which nodes exchange layers, on their cluster ports: <c>GET /layers/DIGEST</c> responds with one of the wanted chunks,
/// or with 204 if none is there yet; <c>GET /layers/DIGEST/NUMBER</c> with a chunk's checksum.
/// </summary>
internal static class LayerProtocol
{
    internal const string Root = "/layers/";

    /// <summary>The chunks that the caller wants, as <see cref="ChunkGrid.Write"/> writes them.</summary>
    internal const string Wanted = "Orch-Wanted";

    /// <summary>The number of the chunk in the response.</summary>
    internal const string Chunk = "Orch-Piece";

    /// <summary>Other nodes that get the layer, each <c>ID=ADDRESS</c>. Only managers send it.</summary>
    internal const string Nodes = "Orch-Nodes";

    /// <summary>The maximum number of other nodes that a manager names to a node.</summary>
    internal const int MaxNodes = 8;
}

namespace Orchestrator.Worker.Volumes.SharedFolders.Relay.Rpc;

/// <summary>A reply of the server. Each begins with a result, an error number and a dictionary.</summary>
internal readonly record struct ServerReply(RpcRecord Record)
{
    private const int StatusAt = 12, VerifierAt = 20;

    internal bool HasSucceeded =>
        Record.ReadInt(StatusAt) == 0 && Record.ReadInt(ResultAt - sizeof(int)) == 0 && Record.ReadInt(ResultAt) >= 0;

    internal int ResultAt => Record.SkipOpaque(VerifierAt) + sizeof(int);

    /// <summary>The position of what follows the dictionary.</summary>
    internal int ContentAt => GlusterRpc.SkipDictionary(Record, ResultAt + (2 * sizeof(int)));
}

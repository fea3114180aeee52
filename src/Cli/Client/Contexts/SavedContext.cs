namespace Orchestrator.Cli.Client.Contexts;

/// <summary>The context through which a command reaches its cluster.</summary>
internal sealed class SavedContext(ContextStore store, EngineContext content)
{
    internal string Name => content.Name;

    internal ContextCluster? Cluster => content.Cluster;

    /// <summary>Writes the context only if this changes it, which most commands do not.</summary>
    internal void Update(string host, ContextCluster? cluster)
    {
        var before = content.Json.ToJsonString();
        if (host != content.Host)
            content.Host = host;
        content.Cluster = cluster;
        if (content.Json.ToJsonString() != before)
            store.Save(content);
    }
}

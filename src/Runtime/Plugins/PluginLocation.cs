namespace Orchestrator.Runtime.Plugins;

/// <summary>The address at which a plugin listens.</summary>
/// <param name="Address"><c>unix:///path</c>, <c>tcp://host:port</c>, <c>http://…</c> or <c>https://…</c>.</param>
/// <param name="Tls">Only for <c>https</c>.</param>
public sealed record PluginLocation(string Name, Uri Address, PluginTls? Tls = null)
{
    /// <summary>Begins the IDs that the programs of managed plugins have in the runtime.</summary>
    public const string ProgramPrefix = "plugin-";

    /// <summary>Only for managed plugins. Others see the host's own files.</summary>
    public PluginRootPaths? Root { get; init; }

    /// <summary>The host's path of a file that the plugin names.</summary>
    public string OnHost(string path) =>
        Root is null ? path
        : Root.PropagatedMount.Length > 0 && path.StartsWith(Root.PropagatedMount, StringComparison.Ordinal)
            ? Root.Propagated + path[Root.PropagatedMount.Length..]
        : Root.RootFs + path;
}

/// <summary>The files of a managed plugin.</summary>
/// <param name="RootFs">The host's directory with its root file system.</param>
/// <param name="PropagatedMount">A directory in the plugin whose mounts the host sees; empty: there is none.</param>
/// <param name="Propagated">The host's directory in its place.</param>
public sealed record PluginRootPaths(string RootFs, string PropagatedMount, string Propagated);

/// <summary>
/// The certificates for a plugin on another host. Without <see cref="CaFile"/> the plugin's own certificate is not checked, as with Docker.
/// </summary>
public sealed record PluginTls
{
    public bool InsecureSkipVerify { get; init; }
    public string? CaFile { get; init; }
    public string? CertFile { get; init; }
    public string? KeyFile { get; init; }
}

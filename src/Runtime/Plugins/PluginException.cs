namespace Orchestrator.Runtime.Plugins;

/// <summary>The reason why a call of a plugin failed.</summary>
public enum PluginFault
{
    /// <summary>No socket and no file has the plugin's name, or the plugin is of another kind.</summary>
    NotFound,

    /// <summary>The plugin does not answer.</summary>
    Unreachable,

    /// <summary>The plugin responded with an error.</summary>
    Refused,
}

/// <summary>A call of a plugin failed; the message is for the operator.</summary>
public sealed class PluginException(PluginFault fault, string message, Exception? inner = null) : Exception(message, inner)
{
    public PluginFault Fault => fault;

    /// <summary>The plugin does not have the method, which may be newer than the plugin.</summary>
    public bool IsUnknownMethod { get; init; }
}

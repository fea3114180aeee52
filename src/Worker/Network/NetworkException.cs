namespace Orchestrator.Worker.Network;

/// <summary>A network request that this host cannot fulfil; the message is for the operator.</summary>
public sealed class NetworkException(string message, Exception? inner = null) : Exception(message, inner)
{
    internal NetworkFault Fault { get; init; }

    /// <summary>The host or another network uses the network's addresses. The request can succeed when they are free.</summary>
    internal bool RangeTaken { get; init; }
}

/// <summary>The kind of a refusal.</summary>
internal enum NetworkFault
{
    /// <summary>An address, port or name is taken, or something is missing.</summary>
    Conflict,

    /// <summary>The request is never allowed.</summary>
    Denied,

    /// <summary>The request needs a manager, and none answers.</summary>
    Unreachable,

    /// <summary>There is no plugin of this name.</summary>
    NoPlugin,

    /// <summary>A plugin refused, or does not answer.</summary>
    PluginFailed,
}

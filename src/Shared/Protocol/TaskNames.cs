using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Protocol;

/// <summary>The prefixes that turn a service's name or alias into a name for its tasks.</summary>
public static class TaskNames
{
    public const string Prefix = "tasks.";

    /// <summary>
    /// The tasks that do not serve yet. It begins with <see cref="Prefix"/>, so that nodes of older releases do not take them for backends.
    /// </summary>
    public const string StartingPrefix = Prefix + "starting.";

    /// <summary>Without a hostname in its spec, a container has so many digits of its id as its hostname.</summary>
    public const int HostnameDigits = 12;

    public static bool IsDefaultHostname(string name) => name.Length == HostnameDigits && name.All(char.IsAsciiHexDigitLower);

    /// <summary>A task's own name ends with a dot and its id.</summary>
    public static bool IsOwn(string name) => name.LastIndexOf('.') is > 0 and var dot && name.Length - dot - 1 == IdText.ClusterLength;
}

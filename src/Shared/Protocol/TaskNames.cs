using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Protocol;

/// <summary>The prefixes that turn a service's name or alias into a name for its tasks.</summary>
public static class TaskNames
{
    public const string Prefix = "tasks.";

    /// <summary>
    /// The tasks that do not serve yet. It begins with <see cref="Prefix"/>, so that no node takes them for backends.
    /// </summary>
    public const string StartingPrefix = Prefix + "starting.";

    /// <summary>Without a hostname in its spec, a container has so many digits of its id as its hostname.</summary>
    public const int HostnameDigits = 12;

    public static bool IsDefaultHostname(string name) => name.Length == HostnameDigits && name.All(char.IsAsciiHexDigitLower);

    /// <summary>Compose's name for a replica, <c>PROJECT-SERVICE-N</c>; null unless the service is Compose's and has slots.</summary>
    /// <param name="labels">Those of the service.</param>
    public static string? FindNumbered(string service, IReadOnlyDictionary<string, string> labels, int slot)
    {
        if (slot == 0 || !labels.TryGetValue(StackSpec.NamespaceLabel, out var stack) || !Dialect.Of(labels).HasComposeNames)
            return null;
        return service.StartsWith(stack + "_", StringComparison.Ordinal)
            ? FormattableString.Invariant($"{stack}-{service[(stack.Length + 1)..]}-{slot}")
            : null;
    }

    /// <summary>A task's own name ends with a dot and its id.</summary>
    public static bool IsOwn(string name) => name.LastIndexOf('.') is > 0 and var dot && name.Length - dot - 1 == IdText.ClusterLength;
}

namespace Orchestrator.Shared.Networking;

/// <summary>The entries of a service's <c>allow</c>: full names of services, or their beginning before a <c>*</c>.</summary>
public static class AllowedServices
{
    /// <summary>Null if the entry is a whole name.</summary>
    public static string? FindPrefix(string entry) => entry.EndsWith('*') ? entry[..^1] : null;

    public static bool Matches(string entry, string service) =>
        FindPrefix(entry) is { } prefix ? service.StartsWith(prefix, StringComparison.Ordinal) : service == entry;

    /// <summary>The problem of an entry; null if it is valid.</summary>
    public static string? Check(string entry)
    {
        if (AllowedClients.Check(entry) is null && entry != AllowedClients.Private)
            return $"'{entry}' is an address, and a service admits other services by name: addresses belong in a port's \"allow\"";
        var name = FindPrefix(entry) ?? entry;
        return name.Length > 0 && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.')
            ? null
            : $"'{entry}' is not the name of a service, or its beginning before a '*'";
    }
}

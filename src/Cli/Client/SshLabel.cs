using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Client;

/// <summary>The node label that says how to log in to the node's host: <c>[USER@]HOST[:PORT]</c>.</summary>
internal static class SshLabel
{
    internal const string Key = ManagerListing.LoginLabel;

    /// <summary>The label's value for an address <c>ssh://…</c>; null if the label cannot hold that login.</summary>
    internal static string? For(string? url) => url?[SshAddress.Scheme.Length..] is { } login && IsValid(login) ? login : null;

    /// <summary>Null for a node without the label, or with a value that is no plain login.</summary>
    internal static SshAddress? Read(string? login) =>
        login is not null && IsValid(login) ? SshAddress.Parse(SshAddress.Scheme + login) : null;

    /// <summary>Labels that have only this one, or none without a login.</summary>
    internal static Dictionary<string, string> With(string? login) =>
        login is null ? new(StringComparer.Ordinal) : new(StringComparer.Ordinal) { [Key] = login };

    /// <summary>
    /// The value comes from the cluster, and ssh puts users and hosts into the shell commands of <c>ProxyCommand</c> and <c>Match exec</c>.
    /// So neither may look like an option, or have a character that a shell interprets.
    /// </summary>
    internal static bool IsValid(string login) =>
        login.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-' or '@' or ':' or '[' or ']')
        && SshAddress.Parse(SshAddress.Scheme + login) is { Socket: null } address
        && !address.Host.StartsWith('-')
        && (address.User is null || (address.User[0] != '-' && address.User.AsSpan().IndexOfAny('[', ']') < 0));
}
